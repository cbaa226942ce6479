package inventory

import (
	"regexp"
	"strings"

	"lockchaos/internal/text/lazy"
)

var (
	// derivation matches the call that makes a context. The groups are the function and its first argument.
	derivation = lazy.Compile(`^\s*([\w.]+)\(\s*([\w.]*)(\()?`)
	// detachingName matches the names of functions that free a context from its parent.
	detachingName = lazy.Compile(`(?i)detach|(?:without|no|non|un|ignore)_?cancel|background|clean_?up|(?:release|unlock)(?:ctx|context)`)
)

// detaches reports whether an expression makes a context that outlives the request. before is the code
// of the function up to the expression.
func (s *source) detaches(expression, before string) bool {
	m := derivation.FindStringSubmatch(expression)
	switch {
	case m == nil:
		return false
	case detached.MatchString(expression), s.functionDetaches(m[1]):
		return true
	case m[3] != "":
		return s.functionDetaches(m[2])
	}
	set := regexp.MustCompile(`\b`+regexp.QuoteMeta(m[2])+`\b(?:\s*,\s*\w+)*\s*:?=([^\n]*)`).FindAllStringSubmatchIndex(before, -1)
	if m[2] == "" || set == nil {
		return false
	}
	last := set[len(set)-1]
	return s.detaches(before[last[2]:last[3]], before[:last[0]])
}

// functionDetaches judges a function of this file by its body, and any other by its name.
func (s *source) functionDetaches(call string) bool {
	name := call[strings.LastIndexByte(call, '.')+1:]
	head := regexp.MustCompile(`(?m)^func (?:\([^)]*\) )?` + regexp.QuoteMeta(name) + `\(`).FindStringIndex(s.code)
	if head == nil {
		return detachingName.MatchString(call)
	}
	return detached.MatchString(s.code[head[0]:s.endOf(s.row(head[0]), 0)])
}
