package inventory

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

// form says how code uses a wrapper.
type form int

const (
	called      form = iota // a function, a method or a decorator
	constructed             // a class whose object is one lock
	annotating              // an annotation that an aspect turns into a lock
	constant                // a name for the text of a script or a query
	property                // a method of Python that needs no brackets
)

// wrapper is code of the user that takes a lock for its callers.
type wrapper struct {
	name      string
	form      form
	class     string   // "" for a plain function
	types     []string // names by which callers know the class or the module
	heirs     []string // the subclasses of the class
	methods   []string // in Go: the methods of the class in its file
	makers    []string // in Go: the functions in its file that return an object of the class
	object    string   // in JavaScript: the variable whose object literal has the function
	isDefault bool     // in JavaScript: it is the default export
	arity     int
	inner     *Lock    // the lock that it takes; nil if the register names the wrapper
	rules     *pattern // the risks of a caller
}

// Patterns for what a function does with its lock.
var (
	inlineWork    = lazy.Compile(`=>|\s->|\)->\s*\{|\b(?:function|func|lambda|delegate)\b|\)\s*\{`)
	resource      = lazy.Compile(`^\s*try\s*\(`)
	cleansUp      = lazy.Compile(`(?i)\bdefer\b(?:.*|\s+func\((?s:.{0,200}))(?:unlock|release)|\b(?:finally|ensure)\b(?s:.{0,300})(?:unlock|release|\.del)`)
	anyRelease    = `\b(?i:\w*unlock\w*|release(?:_?lock)?(?:async)?)\(`
	releasing     = lazy.Compile(anyRelease)
	handsBack     = lazy.Compile(`\breturn\s+(?:func\(|(?:async\s*)?\(\)\s*[=-]>|lambda:)(?s:.{0,200}?)` + anyRelease)
	returning     = lazy.Compile(`(?:\breturn\b|=>|\bfun\b.*=)[^=]*$`)
	returnsStruct = lazy.Compile(`\breturn &?[\w.]*(?i:lock|locker|mutex|lease|guard|handle)\{`)
	yields        = lazy.Compile(`\byield\b|[(, ]&\w*\)`)
	lastInRuby    = lazy.Compile(`^(?:\s|end\b)*$`)
	constructor   = lazy.Compile(`^(?:__init__|__a?enter__|__call__|initialize|constructor|__construct)$`)
	keyName       = lazy.Compile(`(?i)key|name|id$|resource|path`)
	notTaking     = lazy.Compile(`(?:^|_)un[lL]ock|Un[lL]ock|(?i:release|renew|extend|refresh|^_?(?:is|has)_?lock)`)
	saysResult    = lazy.Compile(`\b(?:bool|[bB]oolean)\b|\berror\s*\{`)
	refuses       = lazy.Compile(`\breturn (?:None|False|false|null|nil)\b`)
	workName      = lazy.Compile(`(?i)callback|action|supplier|runnable|callable|^(?:cb|fn|job|task|work|next|handler)$`)
	objectLiteral = lazy.Compile(`\bconst (\w+)[^=\n]*= \{`)
	throws        = lazy.Compile(`\b(?:throw|raise)\b`)
	pointcut      = lazy.Compile(`@annotation\(\s*(?:\w+\.)*(\w+)|[aA]nnotation\((?:[^()]|\(\))*?(\w+)(?:\.|::)class`)
)

// wrappers returns the ways in which other code can take the lock l through the function around it. The
// call of l is at [start, end). A function that does its own work under the lock is no wrapper.
func (x *site) wrappers(l *Lock, start, end int) []*wrapper {
	if x.in.name == "" && x.pattern.text {
		return x.constant(l, start)
	}
	if x.in.name == "" || x.annotates(start) || notTaking.MatchString(x.in.name) || x.in.name == x.hook {
		return nil
	}
	d := x.declare(x.in)
	rest := x.code[start:max(end, x.in.to)]
	w := &wrapper{name: d.name, class: d.class, types: d.types(l.File), methods: d.methods, arity: len(d.params), inner: l}
	if m := objectLiteral.FindStringSubmatch(x.in.owners); m != nil {
		w.object = m[1]
	}
	w.isDefault = d.class == "" && languages[x.ext] == "javascript" && matches(`(?:export default|module\.exports =) (?:async )?(?:function )?`+regexp.QuoteMeta(d.name)+`\b`, x.code)
	rules := library{name: x.name, untilCommit: x.untilCommit || strings.Contains(l.Code, "xact")}
	named := lockWord.MatchString(d.name) || acquires.MatchString(d.name) || strings.HasSuffix(d.name, "enter__") ||
		lockWord.MatchString(d.class) && (mayAcquire.MatchString(d.name) || d.constructs())
	switch returned := x.returnsLock(start, end); {
	case x.runsWorkOfCaller(d, rest, x.code[start:end], named):
		rules.encloses = true
	case x.encloses && !returned, x.doesOwnWork(start, end), cleansUp.MatchString(rest), d.nested && !named:
		return nil
	case x.encloses && !named:
		return nil
	case named, returned && !releasing.MatchString(rest), handsBack.MatchString(rest):
		rules.encloses, rules.release = x.encloses, anyRelease
		rules.returnsResult = !x.encloses && !throws.MatchString(rest) && (x.returnsResult && (returned || x.ext != ".go" && refuses.MatchString(rest)) || saysResult.MatchString(d.head) || strings.HasPrefix(d.name, "try"))
		if returned && len(x.calls(x.acquire)) == 0 { // the caller gets the lock object of the library
			rules.acquire, rules.reports, rules.watchdog = x.acquire, x.reports, x.watchdog
		}
	default:
		return nil
	}
	w.rules = compile(rules)
	return x.forms(w, d, rest)
}

// constant returns the name of the string that contains an offset.
func (x *site) constant(l *Lock, at int) []*wrapper {
	from := len(strings.TrimRight(x.code[:at], "\x00\n\t +"))
	m := assigned.FindStringSubmatch(x.code[x.statement(from):from])
	if m == nil {
		return nil
	}
	rules := library{name: x.name, untilCommit: strings.Contains(l.Code, "xact")}
	return []*wrapper{{name: strings.TrimLeft(m[2], "$"), form: constant, inner: l, rules: compile(rules)}}
}

// forms returns the wrapper once for each way in which callers reach it.
func (x *site) forms(w *wrapper, d declaration, rest string) (all []*wrapper) {
	as := func(f form, name string, rules *pattern) {
		other := *w
		other.form, other.name, other.rules = f, name, rules
		all = append(all, &other)
	}
	if strings.Contains(rest, "proceed") {
		for _, m := range pointcut.FindAllStringSubmatch(x.text, -1) {
			name := m[1] + m[2]
			if typed := regexp.MustCompile(`\b([A-Z]\w*)\s+` + name + `\s*[,)]|\b` + name + `\s*:\s*(\w+)`).FindStringSubmatch(x.code); typed != nil {
				name = typed[1] + typed[2]
			}
			as(annotating, name, w.rules)
		}
	}
	if all != nil {
		return all
	}
	keyless := !slices.ContainsFunc(d.params, keyName.MatchString) && !slices.Contains(d.params, x.key)
	if d.class != "" && (d.constructs() || keyless && lockWord.MatchString(d.class)) {
		rules := library{name: x.name, release: anyRelease, untilCommit: w.rules.untilCommit}
		if w.rules.returnsResult {
			rules.acquire = `{lock}` + regexp.QuoteMeta(d.name) + `\(`
		}
		if x.ext == ".go" {
			for _, m := range regexp.MustCompile(`(?m)^func (\w+)\(.*\) \(?\*?`+regexp.QuoteMeta(d.class)+`\b`).FindAllStringSubmatch(x.code, -1) {
				w.makers = append(w.makers, m[1])
			}
		}
		for _, name := range append([]string{d.class}, w.makers...) {
			as(constructed, name, compile(rules))
		}
	}
	if x.ext == ".py" && strings.Contains(x.in.around, "property\n") {
		w.form = property
	}
	if !d.constructs() {
		all = append(all, w)
	}
	return all
}

// annotates reports whether the call at an offset is an annotation or a decorator.
func (s *source) annotates(at int) bool {
	_, first := s.indent(s.row(at))
	return s.isAnnotation(first)
}

// doesOwnWork reports whether the work under the lock stands in a block or a callback of the call.
func (x *site) doesOwnWork(start, end int) bool {
	before, after := x.code[x.statement(start):start], x.code[end:]
	trailing := (x.ext == ".kt" || x.ext == ".rb") && strings.HasPrefix(strings.TrimLeft(strings.TrimPrefix(after, ".lock"), " "), "{")
	return scoped.MatchString(before) || resource.MatchString(before) || withBlock.MatchString(after) || trailing ||
		!x.returnsResult && inlineWork.MatchString(x.code[start:end])
}

// returnsLock reports whether the function returns the result of the call.
func (x *site) returnsLock(start, end int) bool {
	rest := x.code[end:max(end, x.in.to)]
	if returning.MatchString(x.code[x.statement(start):start]) || x.ext == ".rb" && lastInRuby.MatchString(rest) ||
		x.ext == ".go" && returnsStruct.MatchString(x.in.around) {
		return true
	}
	return x.lock != "" && x.lock != "err" && x.lock != "_" && regexp.MustCompile(`\breturn\b.*\b`+regexp.QuoteMeta(x.lock)+`\b`).MatchString(rest)
}

// runsWorkOfCaller reports whether the code after the lock yields to the caller, or calls a parameter.
func (x *site) runsWorkOfCaller(d declaration, rest, call string, named bool) bool {
	if yields.MatchString(rest) && (x.ext == ".rb" || x.ext == ".py" && (named || strings.Contains(x.in.around, "contextmanager"))) {
		return true
	}
	if d.handsOnWork(rest) {
		return true
	}
	names := slices.Concat(d.params, d.captured)
	if languages[x.ext] == "java" && strings.Contains(rest, ".proceed(") && pointcut.MatchString(x.text) ||
		slices.ContainsFunc(names, func(n string) bool {
			return workName.MatchString(n) && matches(`\W`+regexp.QuoteMeta(n)+`\.(?i:do|run|exec|handle|call|serve)\w*\(`, rest)
		}) {
		return true
	}
	if len(names) == 0 {
		return false
	}
	for i, name := range names {
		names[i] = regexp.QuoteMeta(name)
	}
	param := `(?:` + strings.Join(names, "|") + `)`
	runs := `[^\w.>]` + param + `(?:\(|::proceed|\.(?:call|apply|accept|proceed|[iI]nvoke)\b|\.(?:run|get|execute)\(\))|call_user_func\w*\(\s*` + param
	handsOn := (named || x.encloses && x.ext != ".py" && x.ext != ".rb") && regexp.MustCompile(`,\s*`+param+`\s*\)$`).MatchString(call) &&
		(x.encloses || strings.Contains(call, ".using("))
	return handsOn || regexp.MustCompile(runs).MatchString(rest) || d.nested && (strings.Contains(rest, ".apply(this") || strings.Contains(rest, ".call(this"))
}

// types returns the names by which other files may refer to the class or the module of a function.
func (d declaration) types(file string) []string {
	return append([]string{cmp.Or(d.class, moduleOf(file))}, d.parents...)
}

func moduleOf(file string) string {
	module := strings.TrimSuffix(path.Base(file), path.Ext(file))
	if module == "index" || module == "__init__" || path.Ext(file) == ".go" {
		return path.Base(path.Dir(file))
	}
	return module
}

// Patterns for code that gets the object of a lock only to release it or to ask about it.
var (
	onlyAsks    = lazy.Compile(`^\s*(?:\.|->)(?i:(?:force_?)?(?:unlock|release)(?:async)?|(?:is_?)?locked|isHeld\w*|owned)\(`)
	releaseOnly = lazy.Compile(`^(?i:_?(?:force_?)?(?:un_?lock|release(?:\w*lock)?)|is_?(?:locked|held\w*))$`)
)

// neverTakes reports whether the call that ends at an offset makes an object that does not take its lock.
func (x *site) neverTakes(before string, end int) bool {
	rest := x.code[end:max(end, x.in.to)]
	return x.acquire != "" && (onlyAsks.MatchString(rest) ||
		releaseOnly.MatchString(x.in.name) && !scoped.MatchString(before) && !matches(`(?:\.|->)(?i:(?:try)?lock|acquire|get|block)\w*\(|\bwith\s`, rest))
}
