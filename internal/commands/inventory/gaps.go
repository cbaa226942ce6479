package inventory

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

// callersMissing is the hint for a lock whose callers the search could not follow.
var callersMissing = &Kind{"callers-missing", "callers may be missing", "Other code may take this lock in a way that the search cannot follow.",
	`Look at the callers yourself, or name the function or annotation that they use in the register: "- wrapper: NAME".`, "note"}

var (
	// keyParameter matches the name of a parameter that is a whole key, not a part of one.
	keyParameter = lazy.Compile(`(?i)^\$?(?:\w*(?:lock|mutex|cache)_?(?:key|name|id)s?|keys?|resources?)$`)
	// interception matches the parameters of code that a framework runs around other code.
	interception = lazy.Compile(`\b(?:\w*JoinPoint|\w*Invocation(?:Context)?|CallHandler|FilterChain|HandlerMethod)\b`)
	takesObject  = lazy.Compile(`(?:\.|->)(?i:(?:try)?lock|acquire)\w*\(`)
	givesBack    = lazy.Compile(`(?i)unlock|release|(?:\.|->)(?:del|delete|unlink|close|dispose)\w*[( ]`)
)

// servesCallers returns the reason to think that a function takes its lock for other code, although it
// does not look like a wrapper. The call of the lock is at [start, end).
func (x *site) servesCallers(start, end int) string {
	if x.in.name == "" || x.annotates(start) || releaseOnly.MatchString(x.in.name) || x.in.name == x.hook {
		return ""
	}
	d, rest := x.declare(x.in), x.code[end:max(end, x.in.to)]
	keyFromCaller := slices.ContainsFunc(d.params, func(name string) bool {
		return keyParameter.MatchString(name) && slices.Contains(wordsOnly.FindAllString(x.key, -1), name)
	})
	takes := x.acquire == "" || takesObject.MatchString(rest)
	releasable := x.library.take != "" && x.release+x.del != ""
	keeps := takes && releasable && !x.encloses && !x.doesOwnWork(start, end) && !givesBack.MatchString(rest)
	switch {
	case slices.ContainsFunc(d.params, func(name string) bool { return interception.MatchString(d.declared[name]) }):
		return d.name + " runs around other code"
	case keeps && x.releasedElsewhere():
		return d.name + " returns with the lock"
	case len(d.workParameters()) > 0:
		return d.name + " gets code from its caller"
	case keyFromCaller:
		return d.name + " gets the key from its caller"
	}
	return ""
}

// releasedElsewhere reports whether another function releases a lock without having taken one.
func (x *site) releasedElsewhere() bool {
	found := releasing.FindAllStringIndex(x.code, maxLocks)
	return slices.ContainsFunc(found, func(m []int) bool {
		in := x.scopeOf(m[0])
		body := x.code[in.from:max(in.from, m[0])]
		return in.name != "" && in.from != x.in.from && !takesObject.MatchString(body) && !x.take.MatchString(body)
	})
}

// mention is code that may use a wrapper, but is not counted as a caller.
type mention struct {
	of  *Lock
	why string
}

var (
	beforeValue = lazy.Compile(`(?:[^=!<>]=|[(,\[]|\breturn)\s*(?:\$?\w+(?:\.|::|->))*$`)
	afterValue  = lazy.Compile(`^(?:\.bind\(|\s*(?:[,;)\]]|$|#|//))`)
	listsNames  = lazy.Compile(`^\s*(?:class|export|module\.exports|func)\b|\b(?:isinstance|issubclass|super)\(`)
	compound    = lazy.Compile(`[a-z]_?[A-Z]|[a-z]_[a-z]`)
)

// noteMention records a name at [at, end) that may stand for a wrapper. open is the result of opening.
func (c caller) noteMention(w *wrapper, at, end, open int) {
	if w.inner == nil || len(c.mentions) >= maxLocks || languages[path.Ext(w.inner.File)] != languages[path.Ext(c.name)] {
		return
	}
	why := ""
	switch {
	case open == 0 && c.isValue(w, at, end):
		why = "%s is passed as a value in %s:%d"
	case open > 0 && c.mayCall(w, at, open):
		why = "%s is called on an object of unknown type in %s:%d"
	default:
		return
	}
	if c.source == nil {
		c.source = parse(path.Ext(c.name), c.content)
	}
	if at < len(c.source.code) && isWord(c.source.code[at]) {
		c.mentions = append(c.mentions, mention{w.inner, fmt.Sprintf(why, w.name, c.name, c.source.row(at)+1)})
	}
}

// isValue reports whether code stores or passes a wrapper without calling it.
func (c caller) isValue(w *wrapper, at, end int) bool {
	before, after := lineBefore(c.content, at), lineAfter(c.content, end)
	isType := path.Ext(c.name) == ".go" && w.name == w.class
	if w.form != called && w.form != constructed || isType || !beforeValue.MatchString(before) || !afterValue.MatchString(after) {
		return false
	}
	mayBeVariable := commonName.MatchString(plainName(w.name)) && !compound.MatchString(w.name)
	return !mayBeVariable && !listsNames.MatchString(before) && !importLine.MatchString(before+w.name+after) && c.means(w, at, end)
}

// mayCall reports whether a call has a method name that only the wrapper has, and a receiver that tells nothing.
func (c caller) mayCall(w *wrapper, at, open int) bool {
	rare := compound.MatchString(w.name) && !commonName.MatchString(plainName(w.name)) && !c.rivals[strings.TrimRight(w.name, "?!")]
	hasArguments := !strings.HasPrefix(c.content[open:], ")")
	return w.form == called && rare && receiverAt(c.content, at) != "" && hasArguments == (w.arity > 0)
}

// markGaps gives a hint to each lock whose callers may be missing. It needs the numbers of callers.
func (v *Inventory) markGaps(files []*codeFile) {
	for _, f := range files {
		for _, m := range f.mentions {
			if m.of.gap == "" {
				m.of.gap = m.why
			}
		}
	}
	named := map[string]bool{}
	for _, name := range v.Wrappers {
		named[namedWrapper(name).name] = true
	}
	for _, l := range v.Locks {
		switch {
		case len(l.wrappers) == 0 && named[l.Function]:
			l.gap = ""
		case len(l.wrappers) > 0 && l.Callers == 0 && l.gap == "":
			l.gap = "no use of " + l.wrappers[len(l.wrappers)-1].name + " was found"
		}
		if l.gap != "" {
			l.hints = append(l.hints, hint{Risk{Kind: callersMissing, Line: l.Line}, l.gap})
		}
	}
}
