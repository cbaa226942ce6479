package inventory

import (
	"strings"

	"lockchaos/internal/text/lazy"
)

// This file finds a release before the COMMIT of a transaction.

var (
	// transaction matches the start of a block that ends with a COMMIT.
	transaction = lazy.Compile(`\btransaction\.atomic\b|\.[tT]ransaction(?:\(| do\b| \{)|\bDB::transaction\(|\bwithTransaction\(|\$transaction\(|\b(?:engine|session|Session)\w*(?:\(\))?\.begin\(\)|@Transactional\b`)
	noCommit    = lazy.Compile(`(?i)redis|NOT_SUPPORTED|NEVER|readOnly\s*=\s*true`)
	begin       = lazy.Compile(`(?i)\bbegin(?:tx|transaction)?(?:async)?\(`)
	commit      = lazy.Compile(`(?i)\bcommit(?:async)?\(`)
)

// beforeCommit reports whether the code at an offset runs in a transaction, before its COMMIT.
func (x *site) beforeCommit(at int) bool {
	if x.untilCommit {
		return false
	}
	in := x.scopeOf(at)
	for line := range strings.Lines(in.around) {
		if transaction.MatchString(line) && !noCommit.MatchString(line) {
			return true
		}
	}
	if at < x.in.from || at > x.in.to { // in an annotation, or in a line that looks like one
		return false
	}
	before, after := x.code[x.in.from:at], x.code[at:x.in.to]
	if strings.HasPrefix(strings.TrimSpace(x.code[x.statement(at):]), "defer") {
		return false
	}
	opened, closed := begin.FindAllStringIndex(before, -1), commit.FindAllStringIndex(before, -1)
	if opened == nil || closed != nil && closed[len(closed)-1][0] > opened[len(opened)-1][0] {
		return false
	}
	next := commit.FindStringIndex(after)
	if next == nil {
		return false
	}
	w, _ := x.indent(x.row(at))
	other, _ := x.indent(x.row(at + next[0]))
	return w == other // a release in a deeper block than the COMMIT probably handles an error
}
