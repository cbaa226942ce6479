package inventory

import (
	"regexp"
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

// declaration describes a function as its callers see it. For a function inside another one, as in a
// decorator, name is that of the outermost.
type declaration struct {
	name, head string
	nested     bool
	params     []string
	declared   map[string]string // the text of each parameter, with its type
	captured   []string          // the parameters of the functions around it
	class      string
	parents    []string // the interfaces and base classes of the class
	methods    []string // in Go: all methods of the class in this file
}

var (
	classLine  = lazy.Compile(`\b(?:class|object|module|trait|interface)\s+(?:\w+::)*([A-Za-z_]\w*)(.*)`)
	inherits   = lazy.Compile(`^\s+(?:extends|implements|:)\s`)
	typeName   = lazy.Compile(`\b[A-Z]\w+`)
	goMethod   = lazy.Compile(`(?m)^func\s*\(\s*(?:\w+\s+)?\*?(\w+)[^)]*\)\s*(\w+)`)
	generics   = lazy.Compile(`<[^<>]*>`)
	commonBase = lazy.Compile(`^(?:Lock|Object|Base|ABC|Runnable|(?:Auto)?Closeable|I(?:Async)?Disposable|Serializable|String)$`)
)

// declare reads the declaration of a function.
func (s *source) declare(in scope) declaration {
	d := declaration{name: in.name}
	var list string
	d.head, list, d.params = s.signature(in.name, in.from)
	d.declared = parameterTexts(list, d.params)
	for _, row := range in.outer {
		line := s.lineText(row)
		if m := classLine.FindStringSubmatch(line); m != nil {
			for next := row + 1; next < len(s.line) && inherits.MatchString(s.lineText(next)); next++ {
				m[2] += s.lineText(next)
			}
			d.class, d.parents = m[1], slices.DeleteFunc(typeName.FindAllString(generics.ReplaceAllString(m[2], ""), -1), commonBase.MatchString)
			break
		}
		if name := s.function(line); name != "" {
			_, _, params := s.signature(name, s.line[row])
			d.name, d.nested, d.captured = name, true, append(d.captured, params...)
		}
	}
	d.name = d.name[strings.LastIndexByte(d.name, '.')+1:]
	if m := goMethod.FindStringSubmatch(d.head); m != nil {
		d.class = m[1]
		for _, other := range goMethod.FindAllStringSubmatch(s.code, -1) {
			if other[1] == d.class {
				d.methods = append(d.methods, other[2])
			}
		}
	}
	return d
}

// constructs reports whether callers reach the function through the name of its class.
func (d declaration) constructs() bool { return d.name == d.class || constructor.MatchString(d.name) }

// signature returns the head of the function whose line starts at an offset, the list of its
// parameters, and their names.
func (s *source) signature(name string, from int) (head, list string, params []string) {
	head = s.lineText(s.row(from))
	open := regexp.MustCompile(`(?:^|[^\w*(])` + regexp.QuoteMeta(name) + `(?:[^\w(][^(]*)?\(`).FindStringIndex(head)
	if open == nil {
		return head, "", nil
	}
	list, end := s.arguments(from + open[1])
	results, _, _ := strings.Cut(s.text[end:], "\n")
	for _, param := range split(generics.ReplaceAllString(list, "")) {
		param, _, _ = strings.Cut(param, "=")
		param, _, _ = strings.Cut(param, ":")
		if strings.HasPrefix(param, "{") { // JavaScript takes an object apart
			params = append(params, wordsOnly.FindAllString(param, -1)...)
			continue
		}
		words := wordsOnly.FindAllString(param, -1)
		if s.ext != ".go" { // the name comes after the type
			slices.Reverse(words)
		}
		if len(words) > 0 && words[0] != "self" && words[0] != "cls" {
			params = append(params, words[0])
		}
	}
	return head[:open[1]] + ")" + results, list, params
}

// goInterface is an interface of Go, with the number of parameters of each method.
type goInterface struct {
	name  string
	arity map[string]int
}

var (
	interfaceBody   = lazy.Compile(`(?s)(\w+) interface ?\{([^\n}]+\}|\n.*?\n\t?\})`)
	interfaceMethod = lazy.Compile(`(?m)^\s*(\w+)\(((?:[^()]|\([^()]*\))*)\)`)
)

// interfacesIn returns the interfaces that a file of Go declares.
func interfacesIn(content string) (all []goInterface) {
	if !strings.Contains(content, " interface {") && !strings.Contains(content, " interface{ ") {
		return nil
	}
	for _, m := range interfaceBody.FindAllStringSubmatch(content, -1) {
		i := goInterface{strings.Clone(m[1]), map[string]int{}}
		for _, method := range interfaceMethod.FindAllStringSubmatch(m[2], -1) {
			i.arity[strings.Clone(method[1])] = arity(method[2])
		}
		all = append(all, i)
	}
	return all
}

func arity(list string) int {
	if list = strings.Trim(list, ", \t\n"); list == "" {
		return 0
	}
	return len(split(list))
}

// implementedBy reports whether the interface has the method of a wrapper, and only methods of its class.
// These may stand in other files, so a word for a lock in the name of the interface is enough, too.
func (i goInterface) implementedBy(w *wrapper) bool {
	if n, ok := i.arity[w.name]; !ok || n != w.arity {
		return false
	}
	for name := range i.arity {
		if !slices.Contains(w.methods, name) {
			return w.class != "" && lockWord.MatchString(i.name)
		}
	}
	return true
}
