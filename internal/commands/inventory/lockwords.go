package inventory

import (
	"path"
	"strings"

	"lockchaos/internal/text/lazy"
)

// This file tells a lock from other uses of the same call.

// lockWord matches words for a lock in a name or text, such as mutex or lease. It does not match
// block, clock or release.
var lockWord = lazy.Compile(`(?:^|[^a-zA-Z])(?:un)?lock(?:ed|s|er|ing)?(?:[^a-z]|$)|(?:Unl|L)ock(?:ed|s|er|ing)?(?:[^a-z]|$)|(?:^|[^A-Z])(?:UN)?LOCK|(?i:mutex)|(?:^|[^a-zA-Z])lease|Lease|(?:^|[^A-Z])LEASE|(?i:leader)`)

// mayAcquire matches names of functions that probably acquire a lock, if a word for a lock is in
// the name of their class or file.
var mayAcquire = lazy.Compile(`(?i)acquire|obtain|take|enter|try|elect|campaign`)

// acquires matches names of functions and scripts that acquire a lock, even if no word for a lock is
// near them.
var acquires = lazy.Compile(`(?i)acquire`)

// meansLock reports whether a name or text around a call mentions a lock. Otherwise the call may
// fill a cache, or prevent a request from running twice.
func (s *source) meansLock(at int, statement, file string, in scope) bool {
	if in.name == "" && (lockWord.MatchString(path.Base(file)) || acquires.MatchString(statement)) || lockWord.MatchString(statement) || lockWord.MatchString(in.name) || acquires.MatchString(in.name) || mayAcquire.MatchString(in.name) && lockWord.MatchString(in.owners+path.Base(file)) {
		return true
	}
	from, to := in.from, in.to
	if in.name == "" { // search only the string around the call
		for from = at; from > 0 && (s.code[from-1] == 0 || s.code[from-1] == '\n'); from-- {
		}
		for to = at; to < len(s.code) && (s.code[to] == 0 || s.code[to] == '\n'); to++ {
		}
	}
	var words strings.Builder
	for i := from; i < to; i++ {
		if s.code[i] == 0 {
			words.WriteByte(s.text[i])
		} else {
			words.WriteByte('\n')
		}
	}
	return lockWord.MatchString(words.String())
}
