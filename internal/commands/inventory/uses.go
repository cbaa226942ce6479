package inventory

import (
	"regexp"
	"strings"

	"lockchaos/internal/text/lazy"
)

// This file finds the risks in the calls that follow the creation of a lock.

// value matches the code after the last expression of a block. In some languages, that expression
// is the value of the block.
var value = lazy.Compile(`^\s*(?:\}|(?:end|else|elsif|rescue|ensure)\b)`)

// ignored reports whether nothing uses the result of a call. In Go code, _ = also counts as a use.
func (s *source) ignored(start, end int) bool {
	switch strings.TrimSpace(s.code[s.statement(start):start]) {
	case "", "defer", "go", "await":
	default:
		return false
	}
	rest := strings.TrimLeft(s.code[end:], " \t\r")
	if (s.ext == ".rb" || s.ext == ".kt") && value.MatchString(rest) {
		return false
	}
	return rest == "" || rest[0] == ';' || rest[0] == '}' || rest[0] == '\n' && !s.continues(len(s.code)-len(rest))
}

// endsWithError matches a statement that ends a function with an error.
var endsWithError = lazy.Compile(`^;?\s*(?:return\b.*\b(?:err|Err\w*|Errorf|false)\b|throw\b|raise\b|panic\(|log\.Fatal)`)

// inspectUses finds the risks in the calls on the lock. start is the offset of the call that
// acquires the lock.
func (x *site) inspectUses(start int) {
	for _, c := range x.calls(x.acquire) {
		if x.ignored(c.start, c.end) && !callback.MatchString(c.args) {
			x.add("unchecked", c.start)
		} else if x.onlyLogs(c.start, c.end) {
			x.add("only-logs", c.start)
		}
	}
	function := x.text[x.in.from:x.in.to]
	if x.library.check != "" && x.lock != "" && !x.field && !x.check.MatchString(function) && !strings.Contains(function, "return "+x.lock) {
		x.add("unchecked", start)
	}
	for _, c := range x.calls(x.reports) {
		if x.ignored(c.start, c.end) && !endsWithError.MatchString(x.text[c.end:]) {
			x.add("ignored-result", c.start)
		}
	}
	removed := append(x.calls(x.del), x.uncheckedScripts()...)
	for _, c := range removed {
		switch {
		case watched.MatchString(function):
		case x.comparesOwner(c):
			x.add("late-check", c.start)
		default:
			x.add("plain-del", c.start)
		}
	}
	released := append(x.calls(x.release), removed...)
	for _, c := range released {
		if c.same && x.usesCallerContext(c) {
			x.add("request-context", c.start)
		}
		if c.same && x.beforeCommit(c.start) {
			x.add("before-commit", c.start)
		}
	}
}

var (
	ctxValue    = lazy.Compile(`^(?:\w*[cC]tx|.*\b(?:Context|Background|TODO)\(\))$`)
	ctxArgument = lazy.Compile(`^\s*(\w+)\s*(?:,|$)`)
	fromRequest = lazy.Compile(`^\s*[\w.]+\.Context\(\)`)
	detached    = lazy.Compile(`\b(?:Background|TODO|WithoutCancel)\(`)
)

// usesCallerContext reports whether Go code releases a lock with the context of its caller.
func (x *site) usesCallerContext(c call) bool {
	if x.ext != ".go" {
		return false
	}
	m := ctxArgument.FindStringSubmatch(c.args)
	if m == nil {
		return fromRequest.MatchString(c.args)
	}
	before := x.text[x.in.from:c.start]
	set := regexp.MustCompile(`\b`+m[1]+`\b(?:\s*,\s*\w+)*\s*:?=([^\n]*)`).FindAllStringSubmatchIndex(before, -1)
	if len(set) > 0 {
		at := set[len(set)-1]
		last := before[at[2]:at[3]]
		if detached.MatchString(last) || x.detaches(last, before[:at[0]]) {
			return false
		}
		if fromRequest.MatchString(last) {
			return true
		}
	}
	return regexp.MustCompile(`\b` + m[1] + `(?:\s*,\s*\w+)*\s+context\.Context\b`).MatchString(before)
}
