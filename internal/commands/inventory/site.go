package inventory

import (
	"regexp"
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

// This file reads the call that creates a lock, and finds the other calls on that lock.

var (
	receiver  = lazy.Compile(`(?:[\w$@]+(?:\([^()]*\))?[!?]*\s*(?:\.|->|::|$)\s*)*$`)
	assigned  = lazy.Compile(`(\.|->|@|)([\w$]+)(?:\s*,\s*[\w$]+)*\s*(?::\s*[\w<>\[\].| ]+)?:?=[^=]*$`)
	argument  = lazy.Compile(`^[\w"':@$\[]`)
	element   = lazy.Compile(`(\w+)\s*:[^:]*$`)
	scoped    = lazy.Compile(`^\s*(?:async\s+with|with|await\s+using|using)\b`)
	withBlock = lazy.Compile(`^\s*(?:do\b|\{\s*\||->(?:block|get)\([^;]*(?:function|fn)\b)`)
	block     = lazy.Compile(`^\s*(?:as\s+(\w+)|(?:do|\{)\s*\|\s*(\w+))`)
	pipelined = lazy.Compile(`(?i)\b(?:pipe\w*|multi|tx|batch|transaction)\b`)
	callback  = lazy.Compile(`=>|\bfunction\b|\.\.\.|\*\*`)
	watched   = lazy.Compile(`(?i)\bwatch\w*\(`)
)

// start returns the offset of the expression on which a method is called.
func (s *source) start(at int) int {
	before := s.text[s.statement(at):at]
	if strings.HasSuffix(before, "$") { // a variable of PHP
		return at - 1
	}
	if strings.IndexByte(".-:", s.text[at]) < 0 && !strings.HasSuffix(before, ".") && !strings.HasSuffix(before, ">") {
		return at
	}
	return at - len(receiver.FindString(before))
}

// site is the place of a lock in the code, and what is known about it.
type site struct {
	*pattern
	*source
	in    scope
	lock  string // the variable that holds the lock
	field bool   // the variable is a field, which other functions use too
	key   string
	found map[*Kind]int // the offset of each risk plus one, so that 0 means none
}

// inspect returns the lock whose call is at the given offsets, or nil if the arguments do not fit a
// lock. Some calls, such as SET NX, have other uses, too. If no name or text near such a call
// mentions a lock, only the field Code of the result is set.
func (p *pattern) inspect(s *source, file string, at, end int) *Lock {
	args, after := "", end
	if s.text[end-1] == ' ' && !argument.MatchString(s.text[end:]) {
		return nil
	} else if strings.IndexByte("({ ", s.text[end-1]) >= 0 {
		args, after = s.arguments(end)
	} else if p.library.take != "" { // the use of a wrapper ends with its name
		after += strings.IndexAny(s.text[end:]+"\n", ",\n")
	}
	from := s.statement(at)
	before := s.text[from:at]
	start := s.start(at)
	x := &site{pattern: p, source: s, in: s.scopeOf(at), found: map[*Kind]int{}}
	if !p.args.MatchString(args) || x.neverTakes(before, after) {
		return nil
	}
	if p.byHand && !s.meansLock(at, s.text[from:after], file, x.in) {
		return &Lock{Code: s.text[at:after]}
	}
	all := splitAfterContext(strings.TrimLeft(args, "[ "))
	if len(all) > p.key {
		x.key = all[p.key]
	}
	if m := assigned.FindStringSubmatch(before); m != nil {
		x.lock, x.field = strings.TrimLeft(m[2], "$"), m[1] != ""
	} else if m := element.FindStringSubmatch(before); m != nil {
		x.lock, x.field = m[1], true
	} else if m := block.FindStringSubmatch(s.text[after:]); m != nil {
		x.lock = m[1] + m[2]
	}
	later := pipelined.MatchString(s.text[start:after])
	if p.returnsResult && !later && !callback.MatchString(args) && s.ignored(start, after) {
		x.add("unchecked", start)
	}
	if p.returnsResult && x.onlyLogs(start, after) {
		x.add("only-logs", start)
	}
	if p.ttl != nil && !later && !callback.MatchString(args) && !p.ttl.MatchString(args) {
		if len(x.calls(p.expire)) > 0 {
			x.add("late-ttl", start)
		} else {
			x.add("no-ttl", start)
		}
	}
	if p.forever != nil && p.forever(x, start, after) {
		x.add("no-ttl", start)
	}
	if (p.encloses && !s.annotates(start) || p.name == ownLibrary && inlineWork.MatchString(args) || scoped.MatchString(before) || withBlock.MatchString(s.text[after:])) && x.beforeCommit(start) {
		x.add("before-commit", start)
	}
	x.inspectUses(start)
	l := &Lock{File: file, Line: s.row(start) + 1, Function: x.in.name, Library: p.name, Code: oneLine(s.text[start:after])}
	if p.library.take == "" {
		l.Code = oneLine(work.ReplaceAllString(s.text[start:after], "$1 …)"))
	}
	l.wrappers = x.wrappers(l, start, after)
	l.opening, l.scope = end, x.in.from
	l.variable, l.inField = x.lock, x.field
	l.hints, l.ttl = x.hints(start, after), x.timeToLive(start, after, splitAfterContext(args))
	l.usage = x.usage(from, after)
	if len(l.wrappers) == 0 {
		l.gap = x.servesCallers(start, after)
	}
	for _, k := range Kinds {
		if at := x.found[k]; at > 0 {
			l.Risks = append(l.Risks, Risk{Kind: k, Line: s.row(at-1) + 1})
		}
	}
	return l
}

// body matches the body of a callback that is passed to a call, and all text after it.
var body = lazy.Compile(`(?s)(=>|\bfunction\b[^{]*)\s*\{.*`)

// work is like body, for the callbacks that wrappers get in Java, Go and Python.
var work = lazy.Compile(`(?s)(\s->|\bfunc\b|\blambda\b)[ (:{\n].*`)

// oneLine shortens a call to one line. It removes the work under the lock, so that the text stays
// the same when only the work changes.
func oneLine(call string) string {
	const most = 120
	call = strings.Join(strings.Fields(body.ReplaceAllString(call, "$1 …)")), " ")
	r := []rune(strings.ReplaceAll(call, " .", "."))
	if len(r) > most {
		return string(r[:most]) + "…"
	}
	return string(r)
}

// add records a risk at the first offset where it is found.
func (x *site) add(id string, at int) {
	if k := kindOf(id); x.found[k] == 0 {
		x.found[k] = at + 1
	}
}

// call is a call on a lock.
type call struct {
	start, end int // the offsets of the call, with its receiver and arguments
	args       string
	same       bool // the call is in the function that takes the lock
}

// releaseName matches names of functions that release a lock. forceName matches those that release
// it for any owner.
var (
	releaseName = lazy.Compile(`(?i)unlock|release|free`)
	forceName   = lazy.Compile(`(?i)force`)
)

// calls finds the calls that match a pattern of a library.
func (x *site) calls(pattern string) []call {
	ofLock, ofKey := strings.Contains(pattern, "{lock}"), strings.Contains(pattern, "{key}")
	if pattern == "" || ofLock && x.lock == "" || ofKey && x.key == "" {
		return nil
	}
	if languages[x.ext] == "ruby" {
		pattern = strings.ReplaceAll(pattern, `\(`, `[( ]`)
	}
	key := regexp.QuoteMeta(strings.ReplaceAll(x.key, " + ", "+"))
	key = strings.ReplaceAll(key, `\+`, `\s*\+\s*`) // allow the spaces that gofmt adds or removes
	pattern = strings.NewReplacer("{lock}", `\b`+regexp.QuoteMeta(x.lock)+`[!?]*(?:\.|->)\s*`, "{key}", key).Replace(pattern)
	var all []call
	from, text := 0, x.text
	if ofLock && !x.field || pattern == anyRelease {
		from, text = x.in.from, x.text[x.in.from:x.in.to]
	}
	for _, m := range regexp.MustCompile(pattern).FindAllStringIndex(text, -1) {
		at := from + m[0]
		same := at >= x.in.from && at < x.in.to
		if (x.code[at] == 0) != x.pattern.text {
			continue
		}
		if !same && ofKey && !x.releases(at) {
			continue
		}
		open := at + strings.IndexAny(x.text[at:], "( ") + 1
		args, end := x.arguments(open)
		all = append(all, call{x.start(at), end, args, same})
	}
	inside := func(c call) bool { return c.same }
	if ofKey && slices.ContainsFunc(all, inside) { // other functions may use the same variable for another lock
		all = slices.DeleteFunc(all, func(c call) bool { return !c.same })
	}
	return all
}

// releases reports whether the code at an offset is in a function by which an owner releases its
// lock.
func (x *site) releases(at int) bool {
	name := x.scopeOf(at).name
	return releaseName.MatchString(name) && !forceName.MatchString(name)
}
