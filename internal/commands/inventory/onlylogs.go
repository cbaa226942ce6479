package inventory

import (
	"regexp"
	"strings"

	"lockchaos/internal/text/lazy"
)

var (
	// negated matches the code before a call whose failure starts a branch.
	negated = lazy.Compile(`^\s*(?:if\s*\(?\s*(?:!|not\s)|unless\s)\s*\(?\s*(?:await\s+)?$`)
	// branchOpens matches the rest of a condition that tests nothing else.
	branchOpens = lazy.Compile(`^[ )]*(?:\s*\{|:|\n|\)\s)`)
	// logCall matches the start of a call that only prints.
	logCall = lazy.Compile(`^[\s;]*(?i:pass\b|(?:[\w$@]+(?:\(\))?(?:\.|->|::))*(?:print\w*|puts|error_log|(?:\w*log\w*|console)(?:\.|->|::)(?:log)?(?:info|warn|error|debug|trace|notice|log|write)\w*)[( ])`)
	// noWork matches code after a branch that does not run the work without the lock.
	noWork = lazy.Compile(`^[\s;]*(?:$|\}|(?:else|elif|elsif|elseif|end|continue|break|throw|raise)\b|return\b[^(\n]*(?:\n|$)|.*(?i:sleep|delay)\w*[( ])`)
)

// onlyLogs reports whether a failure of the try at [start, end) is only logged, and the work follows.
func (x *site) onlyLogs(start, end int) bool {
	before, limit := x.code[x.statement(start):start], max(end, x.in.to)
	condition, result := end, ""
	if !negated.MatchString(before) {
		m := assigned.FindStringSubmatch(before)
		if m == nil {
			return false
		}
		result = regexp.QuoteMeta(m[2])
		failed := `(?:if\s*\(?\s*(?:err != nil \|\| )?(?:!|not\s)|unless\s)\s*` + result + `\b|if\s*\(?` + result + `(?: is None| ===? (?:null|false|False)|\.nil\?)`
		if m[2] == "err" {
			failed, result = `^[\s;]*(?:if )?err != nil`, ""
		}
		test := regexp.MustCompile(failed).FindStringIndex(x.code[end:limit])
		if test == nil {
			return false
		}
		condition += test[1]
	}
	after, ok := x.afterLogs(condition, limit)
	if !ok || noWork.MatchString(x.code[after:limit]) {
		return false
	}
	rest := x.code[after:limit]
	if i := strings.Index(rest, "finally"); i >= 0 { // a test there guards only the release
		rest = rest[:i]
	}
	retries := x.lock != "" && matches(`\b`+regexp.QuoteMeta(x.lock)+`(?:\.|->)(?i:lock|trylock|acquire|block)\w*\(`, rest)
	return !retries && (result == "" || !matches(`\W`+result+`\b`, rest))
}

// afterLogs returns the offset after the branch whose condition ends at an offset. ok is false if the
// branch does more than to log.
func (s *source) afterLogs(condition, limit int) (at int, ok bool) {
	opens := branchOpens.FindString(s.code[condition:limit])
	at = condition + len(opens)
	for opens != "" && at < limit {
		call := logCall.FindString(s.code[at:limit])
		if call == "" {
			break
		}
		if at += len(call); !strings.HasSuffix(call, "pass") {
			_, at = s.arguments(at)
		}
	}
	if opens == "" || at >= limit {
		return 0, false
	}
	rest := strings.TrimLeft(s.code[at:limit], "; \t\r\n")
	next := limit - len(rest)
	switch {
	case strings.HasSuffix(opens, "{"):
		return next + 1, strings.HasPrefix(rest, "}")
	case s.ext == ".rb":
		return next + len("end"), strings.HasPrefix(rest, "end")
	}
	outer, _ := s.indent(s.row(condition - 1))
	inner, _ := s.indent(s.row(next))
	return next, inner == outer && s.row(next) > s.row(condition-1) && at > condition+len(opens)
}
