package inventory

import (
	"regexp"
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

// This file finds releases that do not check the owner, or check it in a separate command.

// Patterns for the release of a lock that is built from Redis commands. evals matches calls that
// may run a script.
var (
	evals     = `\b(?i:eval\w*|scriptEvaluate\w*|run|do|call|execute\w*|\w*command)\(`
	deletes   = lazy.Compile(`\bredis\.p?call\(\s*\\?["'](?i:del|unlink)\\?["']\s*,\s*(?:KEYS\[1\]|\\?["'])`)
	reads     = lazy.Compile(`(?i)(?:get|exists)\\?["']`)
	gets      = `\b(?i:(?:string)?get(?:async)?)\(\s*(?:[\w.]+,\s*)?{key}\s*\)|\(\s*(?:\w+,\s*)?["'](?i:get)["'],\s*{key}\s*\)`
	compares  = lazy.Compile(`[=!~]=|(?i:equals?|compare\w*)\(`)
	noValue   = lazy.Compile(`[=!]==?\s*(?:\w+\.)?(?:[nN]il|[nN]ull|None|undefined|false|true|"")(?:\W|$)`)
	wordsOnly = lazy.Compile(`[\w$]+`)
)

// uncheckedScripts returns the calls of scripts that delete the key without a check of the owner.
func (x *site) uncheckedScripts() []call {
	if x.del == "" || x.key == "" {
		return nil
	}
	key := regexp.MustCompile(`(?:^|\W)` + regexp.QuoteMeta(x.key) + `(?:\W|$)`)
	return slices.DeleteFunc(x.calls(evals), func(c call) bool {
		if !key.MatchString(c.args) || !c.same && !x.releases(c.start) {
			return true
		}
		script := x.text[c.start:c.end]
		if !strings.Contains(script, "redis.") {
			script = x.scriptOf(script)
		}
		return !deletes.MatchString(script) || reads.MatchString(script) && compares.MatchString(script)
	})
}

// scriptOf returns the text of the script whose name is in a call. It returns "" if the script is
// not a single string in this file.
func (x *site) scriptOf(call string) string {
	for _, name := range wordsOnly.FindAllString(call, -1) {
		for _, m := range regexp.MustCompile(`(?:^|[^\w$])`+regexp.QuoteMeta(name)+`\s*(?::\s*\w+\s*)?:?=[^=\n\x00]*\x00`).FindAllStringIndex(x.code, -1) {
			from, to := m[1]-1, m[1]
			for to < len(x.code) && (x.code[to] == 0 || x.code[to] == '\n') {
				to++
			}
			rest := strings.TrimLeft(x.code[to:], " \t")
			if script := x.text[from:to]; strings.Contains(script, "redis.") && (rest == "" || strings.IndexByte("+.\\\x00", rest[0]) < 0) {
				return script
			}
		}
	}
	return ""
}

// comparesOwner reports whether a function reads and compares the owner of the lock before its DEL.
func (x *site) comparesOwner(del call) bool {
	return slices.ContainsFunc(x.calls(gets), func(get call) bool {
		return get.start < del.start && x.scopeOf(get.start).from == x.scopeOf(del.start).from &&
			compares.MatchString(noValue.ReplaceAllString(x.code[x.statement(get.start):del.start], ""))
	})
}
