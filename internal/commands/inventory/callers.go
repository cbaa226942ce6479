package inventory

import (
	"cmp"
	"context"
	"io/fs"
	"iter"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/text/lazy"
)

// maxLevels is the number of wrappers that may lie between a use and its library.
const maxLevels = 5

// ownLibrary is the library of a lock whose wrapper is known only from the register.
const ownLibrary = "own lock"

// follow adds the callers of all wrappers to the locks, level by level.
func (v *Inventory) follow(ctx context.Context, dir fs.FS, files []*codeFile) {
	var level []*wrapper
	var interfaces []goInterface
	for _, f := range files {
		interfaces = append(interfaces, f.interfaces...)
		level = append(level, wrappersOf(f.locks)...)
	}
	for _, name := range v.Wrappers {
		level = append(level, namedWrapper(name))
	}
	classes := familyOf(files)
	for n := 0; n < maxLevels && len(level) > 0; n++ {
		level = classes.inherit(level)
		for _, w := range level {
			for _, i := range interfaces {
				if i.implementedBy(w) {
					w.types = append(slices.Clip(w.types), i.name)
				}
			}
		}
		s, contents, added := newSurvey(level), make([]string, len(files)), make([][]*Lock, len(files))
		concurrent.Numbers(ctx, runtime.GOMAXPROCS(0), len(files), func(i int) {
			content, _, _ := read(dir, files[i].name) // it was readable a moment ago
			if text := string(content); s.read(files[i].name, text) {
				contents[i] = text
			}
		})
		concurrent.Numbers(ctx, runtime.GOMAXPROCS(0), len(files), func(i int) { added[i] = files[i].findCallers(contents[i], s) })
		level = wrappersOf(slices.Concat(added...))
	}
}

func wrappersOf(locks []*Lock) (all []*wrapper) {
	for _, l := range locks {
		all = append(all, l.wrappers...)
	}
	return all
}

// namedWrapper returns the wrapper for a name from the register, such as exclusive or Locks.with.
func namedWrapper(name string) *wrapper {
	words := wordsOnly.FindAllString(name, -1)
	w := &wrapper{rules: compile(library{name: ownLibrary, release: anyRelease})}
	if n := len(words); n > 0 {
		w.name, w.types = words[n-1], words[max(0, n-2):n-1]
	}
	return w
}

func isWord(c byte) bool {
	return c == '_' || c >= '0' && c <= '9' || c|0x20 >= 'a' && c|0x20 <= 'z' || c >= 0x80
}

// wordsIn yields the words of a text with their offsets.
func wordsIn(content string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for at, end := 0, 0; at < len(content); at = end + 1 {
			for end = at; end < len(content) && isWord(content[end]); {
				end++
			}
			if end > at && !yield(at, content[at:end]) {
				return
			}
		}
	}
}

// findCallers adds the uses of wrappers to the locks of the file, and returns them. Separating code from
// comments is slow, so it happens only after a name and its receiver fit.
func (f *codeFile) findCallers(content string, s *survey) []*Lock {
	before := len(f.locks)
	c := caller{f, s, content, map[[2]string]bool{}}
	aliases := s.defaultImports(f.name, content)
	for at, word := range wordsIn(content) {
		wrappers, aliased := aliases[word]
		if !aliased {
			wrappers = closest(s.byName[word], f.name)
		}
		for _, w := range wrappers {
			end := at + len(word)
			if m := renamed.FindStringSubmatch(lineAfter(content, end)); m != nil && !aliased && c.importsWrapper(w) {
				aliases[m[1]+m[2]] = append(aliases[m[1]+m[2]], w)
			} else if open := c.opening(w, at, end); open > 0 && (aliased && receiverAt(content, at) == "" || !aliased && c.means(w, at, open)) {
				if f.source == nil {
					f.source = parse(path.Ext(f.name), content)
				}
				f.addCaller(w, at, open)
			} else {
				c.noteMention(w, at, end, open)
			}
		}
	}
	return f.locks[before:]
}

// Patterns for the code before and after the name in a declaration.
var (
	declaring = lazy.Compile(`\b(?:def|func|fun|function|class|interface|import|type|module)\s+(?:\([^)]*\)\s*|<[^>]*>\s*|\w+\.)?$`)
	typed     = lazy.Compile(`(?:\w\??|[^-=\s]>|\])\s+$`)
	operator  = lazy.Compile(`\b(?:return|await|new|else|yield|throw|in|of|using|assert)\s+$`)
	bodyOpens = lazy.Compile(`^\s*[{:]`)
)

// declares reports whether the name at an offset is declared there, not used.
func (s *source) declares(at, open int) bool {
	before := s.code[s.line[s.row(at)]:at]
	first := strings.TrimSpace(before) == ""
	switch language := languages[s.ext]; {
	case declaring.MatchString(before):
		return true
	case language == "go":
		return first && s.scopeOf(at).name == ""
	case s.ext == ".java", language == "c#", language == "javascript":
		_, end := s.arguments(open)
		return typed.MatchString(before) && !operator.MatchString(before) || first && bodyOpens.MatchString(s.code[end:])
	}
	return false
}

// addCaller adds the use of a wrapper whose name is at an offset, unless that code is listed already.
func (f *codeFile) addCaller(w *wrapper, at, open int) {
	s := f.source
	if open > len(s.code) || !isWord(s.code[at]) || s.declares(at, open) {
		return
	}
	in := s.scopeOf(at)
	if w.form == constructed && slices.Contains(w.makers, in.name) && w.inner.File == f.name || w.form == constant && in.name == "" {
		return
	}
	for _, l := range f.locks {
		sameObject := w.form == called && l.through != nil && l.through.form == constructed && l.through.class == w.class && l.scope == in.from
		onListed := l.variable != "" && l.variable == receiverAt(s.code, at) && (l.inField || l.scope == in.from)
		retries := l == w.inner && l.scope == in.from
		if l.opening == open || sameObject || onListed || retries {
			if l.opening == open && l.through != nil && w.inner != nil {
				l.inner = append(l.inner, w.inner)
			}
			return
		}
	}
	if at > 1 && s.code[at-2:at] == "::" {
		at -= 2
	}
	if l := w.rules.inspect(s, f.name, at, open); l != nil {
		if l.Via, l.through = w.name, w; w.inner != nil {
			l.inner = []*Lock{w.inner}
		}
		if l.ttl.text == "" {
			l.ttl = s.inheritedTTL(w, at, open)
		}
		if w.form == constant {
			l.Code = oneLine(s.lineText(s.row(at)))
		}
		f.locks = append(f.locks, l)
	}
}

// caller is a file that may use wrappers.
type caller struct {
	*codeFile
	*survey
	content string
	linked  map[[2]string]bool // results of hasType
}

// Patterns for the code between the name of a wrapper and its arguments.
var (
	opensGoCall   = lazy.Compile(`^(?:\[[\w\[\]{}, .*]+\])?\(`)
	opensRubyCall = lazy.Compile(`^(?:\.new)?[?!]?(?:\(| ["':@\w]|)`)
	opensBlock    = lazy.Compile(`^(?: do\b| \{|\n)`)
	decorates     = lazy.Compile(`^\s*@[\w.]*$`)
)

// opening returns the offset of the arguments of a use whose name is at [at, end), or the end of a use
// without arguments. It returns 0 if the name is only mentioned.
func (c caller) opening(w *wrapper, at, end int) int {
	language, rest := languages[path.Ext(c.name)], c.content[end:min(end+100, len(c.content))]
	if w.inner != nil && languages[path.Ext(w.inner.File)] != language {
		return 0
	}
	decorator, call := language != "ruby" && decorates.MatchString(lineBefore(c.content, at)), callOpening(c.content[end:])
	if language == "go" {
		call = opensGoCall.FindString(rest)
	}
	switch {
	case w.form == constant:
		return end
	case w.form == property && at > 0 && c.content[at-1] == '.' && !strings.HasPrefix(rest, "."):
		return end
	case w.form == annotating && !decorator, strings.HasPrefix(rest, ".") && language != "ruby":
		return 0
	case language == "go" && w.form == constructed && w.name == w.class:
		if strings.HasPrefix(rest, "{") && !strings.HasPrefix(rest, "{}") {
			return end + 1
		}
	case call != "", decorator, path.Ext(c.name) == ".kt" && strings.HasPrefix(rest, " {"):
		return end + len(call)
	case language == "ruby" && (at == 0 || !strings.Contains("@$", c.content[at-1:at])) && (w.form != constructed || strings.HasPrefix(rest, ".new")):
		m := opensRubyCall.FindString(rest)
		name, _, spaced := strings.Cut(m, " ")
		switch {
		case strings.HasSuffix(m, "("):
			return end + len(m)
		case strings.HasSuffix(lineBefore(c.content, at), " :"): // a symbol
		case opensBlock.MatchString(rest[len(name):]), strings.HasPrefix(rest, ".lock"):
			return end + len(name)
		case spaced:
			return end + len(name) + 1
		case w.form == called && strings.HasSuffix(c.content[:at], "."):
			return end + len(name)
		}
	}
	return 0
}

// lineBefore returns the end of the line before an offset.
func lineBefore(content string, at int) string {
	near := content[max(0, at-200):at]
	return near[strings.LastIndexByte(near, '\n')+1:]
}

// lineAfter returns the start of the line after an offset.
func lineAfter(content string, at int) string {
	line, _, _ := strings.Cut(content[at:min(at+200, len(content))], "\n")
	return line
}

var lastReceiver = lazy.Compile(`(\w*)(?:\.(?:new|getInstance|instance|INSTANCE))?(?:\([^()]*\))?[!?&]*\s*(?:\.(?:<[\w<>, .?]+>)?|->|::)$`)

// receiverAt returns the last name before the method at an offset: "" for a plain call, "?" for a
// receiver without a name.
func receiverAt(content string, at int) string {
	if at == 0 || strings.IndexByte(".>:", content[at-1]) < 0 {
		return ""
	}
	if m := lastReceiver.FindStringSubmatch(content[max(0, at-120):at]); m != nil {
		return cmp.Or(m[1], "?")
	}
	return ""
}

var (
	// commonName matches names that locks within one process have, too.
	commonName = lazy.Compile(`^(?:try|get|r|read|write|with|new|create|acquire|obtain)?(?:lock(?:ed|er|context|interruptibly)?|mutex|lease)(?:async)?$`)
	// lockService matches names of objects that give locks by name.
	lockService = lazy.Compile(`locker$|lock(?:ing)?(?:service|svc|manager|mgr|client|provider|factory|helper|utils?|template)$|(?:redis|redisson|dist|distributed)lock$`)
	// exclusiveName matches other names that few functions have.
	exclusiveName = lazy.Compile(`exclusiv|singleton|serially|critical|onlyonce|oneatatime`)
	// localTry matches the arguments of tryLock for a lock within one process, or on a file.
	localTry = lazy.Compile(`^\s*(?:\d|[^,]*,\s*[\w.]*(?:[A-Z]{4}|[uU]nit)\s*\))`)
	// onlyWork matches arguments that begin with a function, not with a key.
	onlyWork   = lazy.Compile(`^(?:async\b|\(|function\b|\w+\))`)
	separators = strings.NewReplacer("_", "", "-", "", ".", "", "!", "", "?", "")
)

// plainName makes lock_service and LockService equal.
func plainName(name string) string { return strings.ToLower(separators.Replace(name)) }

// means reports whether the name at an offset stands for the wrapper, and not for something else with
// this name.
func (c caller) means(w *wrapper, at, open int) bool {
	on := receiverAt(c.content, at)
	own := on == "" || on == "self" || on == "this" || on == "cls" || on == "static" || on == "super"
	isType := func(t string) bool { return c.hasType(on, t) }
	if w.inner == nil {
		return len(w.types) == 0 || slices.ContainsFunc(w.types, isType)
	}
	home, language := w.inner.File == c.name, languages[path.Ext(c.name)]
	neighbour := path.Dir(w.inner.File) == path.Dir(c.name)
	hasArguments := c.content[open-1] == '(' && !strings.HasPrefix(c.content[open:], ")")
	switch {
	case w.form == annotating:
		return true
	case w.form == constant:
		return home || language == "go" && neighbour && on == ""
	case own && !home && c.defines(w.name), language == "go" && !neighbour && w.name[0] >= 'a', !own && c.importsNamesake(on, w):
		return false
	case lockWord.MatchString(w.name) && !commonName.MatchString(plainName(w.name)):
		return true
	case w.form == constructed || w.class == "":
		if !own {
			return c.hasType(on, moduleOf(w.inner.File)) && (language != "go" || !neighbour) || w.object != "" && on == w.object
		}
		return home || on == "" && (neighbour && language != "python" && language != "javascript" || c.importsWrapper(w))
	case own && on == "" && language != "java" && language != "c#" && language != "ruby": // a method needs a receiver
		return false
	case own:
		return home || c.hasMethodsOf(w)
	case language == "go" && hasArguments != (w.arity > 0):
		return false
	}
	return slices.ContainsFunc(w.types, isType) || hasArguments && w.arity > 0 && lockService.MatchString(plainName(on)) || c.nameSuffices(w, open, hasArguments)
}

// nameSuffices reports whether a method stands for the wrapper, although the type of its receiver is unknown.
func (c caller) nameSuffices(w *wrapper, open int, hasArguments bool) bool {
	name := plainName(w.name)
	switch {
	case c.rivals[strings.TrimRight(w.name, "?!")], w.name == "with_lock": // Active Record has this method
		return false
	case exclusiveName.MatchString(name):
		return w.arity < 2 || !onlyWork.MatchString(lineAfter(c.content, open))
	case !lockWord.MatchString(w.name) || !hasArguments || w.arity == 0 || localTry.MatchString(lineAfter(c.content, open)):
		return false
	}
	return name != "lock" || path.Ext(c.name) == ".go" && w.arity > 1 && strings.Contains(lineAfter(c.content, open), ",")
}

// importsWrapper reports whether the file imports a wrapper from its module, or from a package above it.
func (c caller) importsWrapper(w *wrapper) bool {
	if w.inner == nil || slices.Contains(w.heirs, w.name) {
		return c.imports(w.name, "")
	}
	return slices.ContainsFunc(append(strings.Split(path.Dir(w.inner.File), "/"), moduleOf(w.inner.File)), func(module string) bool {
		return module != "." && c.imports(w.name, module)
	})
}

var expressions sync.Map // by their text

// matches is regexp.MatchString with a cache, because many files are asked about the same names.
func matches(pattern, text string) bool {
	compiled, ok := expressions.Load(pattern)
	if !ok {
		compiled, _ = expressions.LoadOrStore(pattern, regexp.MustCompile(pattern))
	}
	return compiled.(*regexp.Regexp).MatchString(text)
}

// hasLine reports whether a line with a word matches a pattern.
func (c caller) hasLine(word, pattern string) bool {
	key := [2]string{word, pattern}
	found, known := c.linked[key]
	if !known && strings.Contains(c.content, word) {
		for line := range strings.Lines(c.content) {
			if found = strings.Contains(line, word) && matches(pattern, line) && !commentLine.MatchString(line); found {
				break
			}
		}
	}
	c.linked[key] = found
	return found
}

// defines reports whether the file has its own function or class with a name.
func (c caller) defines(name string) bool {
	return c.hasLine(name, `\b(?:(?:def|func|fun|function|class)\s+|(?:private|public|protected)\s[^=(]*\s)`+regexp.QuoteMeta(name)+`(?:\(|:|\s*$)`)
}

// imports reports whether the file imports a name from a module.
func (c caller) imports(name, module string) bool {
	name, from := regexp.QuoteMeta(name), regexp.QuoteMeta(module)
	if language := languages[path.Ext(c.name)]; language != "python" && language != "javascript" {
		return c.hasLine(name, `^(?:import|use)\s.*\b`+name+`\b`) && !c.hasLine(name, `^import (?:java|kotlin)`)
	}
	return strings.Contains(c.content, module) && matches(`\b`+from+` import (?:\*|(?:\([^)]*|.*)\b`+name+`\b)|\b`+name+`\b[\w\s,:]*\}?\s*(?:from|=\s*require\()\s*['"].*\b`+from+`\b`, c.content)
}

// localLocks matches the modules of locks within one machine.
const localLocks = `(?:sync|threading|asyncio|multiprocessing|concurrent\.locks)`

var commentLine = lazy.Compile(`^\s*(?:# |//|/?\* )`)

// hasType reports whether a receiver has the name of a type, or is declared with that type. A field
// may have an underscore before the name of the parameter that sets it.
func (c caller) hasType(receiver, name string) bool {
	if plain := plainName(name); receiver == name || plainName(receiver) == strings.TrimSuffix(plain, "impl") && !commonName.MatchString(plain) {
		return true
	}
	r, t := regexp.QuoteMeta(receiver), regexp.QuoteMeta(name)
	if !commonName.MatchString(plainName(name)) {
		r = `_*` + strings.TrimLeft(r, "_")
	}
	switch {
	case receiver == "" || matches(`^`+localLocks+`$`, receiver) || c.hasLine(name, `\b`+localLocks+`(?:\.| import .*\b)`+t+`\b`):
		return false
	case c.hasLine(name, `\b`+t+`(?:<.*>)?\??\s+(?:as\s+)?\$?`+r+`\b|\b`+r+`\b[\s:=*&|]+(?:new\s+|Optional\[|Annotated\[|")?(?:\w+(?:\.|::))*(?:New)?`+t+`\b|^(?:import|\t)\s*`+r+` ".*/`+t+`"|(?:\* as `+r+` from |\b`+r+` = require\()['"].*/`+t+`\b`):
		return true
	}
	declaredHere := `\b` + r + `\s*(?::?=[^=]|: \w)|^(?:\t|var )` + r + ` +\S|\b[A-Z][\w<>]* \$?` + r + `\s*[;,)]|[(,] ?` + r + ` \*?[\w.]+[,)]`
	return c.holders[newHolder(c.name, receiver, name)] && !c.hasLine(receiver, declaredHere)
}
