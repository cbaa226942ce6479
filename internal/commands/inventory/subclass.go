package inventory

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

// subclass is a class with one of its base classes.
type subclass struct{ name, base string }

// Patterns for a declaration after the word class. The groups are the name and the base classes.
var (
	extendsBase = lazy.Compile(`^(\w+)(?:<.*?>)?\s+extends\s+([\w.\\]+)`)
	colonBase   = lazy.Compile(`^(\w+)(?:<.*?>)?(?:\([^()]*\))?\s*:\s*([\w.]+)`)
	baseOf      = map[string]*lazy.Regexp{
		".py": lazy.Compile(`^(\w+)\(([\w\s.,]+)`),
		".rb": lazy.Compile(`^(?:\w+::)*(\w+) < ([\w:]+)`),
		".kt": colonBase, ".cs": colonBase,
	}
)

// subclassesIn returns the classes of a file that have a base class.
func subclassesIn(file, content string) (all []subclass) {
	declaration := cmp.Or(baseOf[path.Ext(file)], extendsBase)
	for {
		_, rest, found := strings.Cut(content, "class ")
		if !found {
			return all
		}
		content = rest
		m := declaration.FindStringSubmatch(rest[:min(len(rest), 300)])
		if m == nil {
			continue
		}
		for base := range strings.SplitSeq(m[2], ",") {
			base = strings.TrimSpace(base[strings.LastIndexAny(base, `.:\`)+1:])
			all = append(all, subclass{strings.Clone(m[1]), strings.Clone(base)})
		}
	}
}

// family has the direct subclasses of each class. Classes are known only by their names.
type family map[string][]string

func familyOf(files []*codeFile) family {
	all := family{}
	for _, f := range files {
		for _, s := range f.subclasses {
			if !commonBase.MatchString(s.base) && !commonBase.MatchString(s.name) {
				all[s.base] = append(all[s.base], s.name)
			}
		}
	}
	return all
}

// below returns all classes that inherit from a class.
func (f family) below(class string) []string {
	all, seen := []string{class}, map[string]bool{class: true}
	for i := 0; i < len(all); i++ {
		for _, name := range f[all[i]] {
			if !seen[name] {
				all, seen[name] = append(all, name), true
			}
		}
	}
	return all[1:]
}

// inherit lets callers reach each wrapper through the subclasses of its class.
func (f family) inherit(level []*wrapper) []*wrapper {
	for _, w := range level {
		w.heirs = f.below(w.class)
		w.types = slices.Concat(w.types, w.heirs)
		if w.form != constructed || w.name != w.class {
			continue
		}
		for _, name := range w.heirs {
			heir := *w
			heir.name = name
			level = append(level, &heir)
		}
	}
	return level
}

// hasMethodsOf reports whether code in the file can call the methods of a wrapper's class as its own.
func (c caller) hasMethodsOf(w *wrapper) bool {
	if slices.ContainsFunc(c.subclasses, func(s subclass) bool { return slices.Contains(w.heirs, s.base) }) {
		return true
	}
	class := regexp.QuoteMeta(w.class)
	mixesIn := `(?:\b(?:class|object|include|extend|prepend|extends|implements|(?:import|using) static)\s|^\s+use\s|^[\s)]*:).*\b` + class + `\b`
	return c.hasLine(w.class, mixesIn+`|^import .*\b`+class+`\.|^\s+(?:\w+\.)*`+class+`,?\s*$`)
}
