package bug

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/text/prose"
)

var subjectWords = map[string]string{
	"acquire": "acquire", "extend": "extend", "release": "release", "renewal": "renewal",
	"second-release": "second release", "reenter": "re-entry", "leave": "release of a re-entry", "background": "background work",
	"campaign": "campaign", "stop": "stop",
	"dead-holder": "dead holder", "dead-reader": "dead reader", "dead-waiter": "dead waiter",
}

func callWords(do history.Do, host string) string {
	return "the " + cmp.Or(subjectWords[string(do)], string(do), "background") + " of " + host
}

// title names a command as a trace does.
func (c *command) title() string {
	if strings.HasPrefix(c.Title, "EVAL") {
		return "a Lua script"
	}
	return cmp.Or(c.Title, "a command")
}

func (c *command) String() string {
	if c.renews && c.call != nil && c.Call != history.Extend { // the call or a renewal may have sent it
		return c.title() + " of " + c.Host
	}
	if c.call == nil && (c.isUnsure || c.removes()) { // a timer may have sent it
		return c.title() + " in " + callWords("", c.Host)
	}
	if c.Call == history.Release { // "the release of w1" sounds like a version
		return c.title() + " in the release call of " + c.Host
	}
	return c.title() + " in " + callWords(c.Call, c.Host)
}

// verbs say what a command has done to a lock that existed.
var verbs = map[effect.Kind]string{effect.Took: "overwrote", effect.Extended: "extended", effect.Shortened: "shortened", effect.Removed: "removed"}

// fate says what became of a command. Only a schedule with a trace has the text of a reply.
func (c *command) fate() string {
	switch {
	case c.Ran && c.Replied == 0:
		return "got no reply"
	case c.Note != 0:
		return fmt.Sprintf("got the reply %.80q", c.Reply)
	case c.Ran:
		return "ran"
	}
	return "failed"
}

// outcome says how a call has ended.
func outcome(answer *history.Event) string {
	if answer.Waits {
		return "kept waiting"
	}
	words := map[history.Result]string{history.OK: "success", history.Refused: "a refusal", history.Gone: "a loss"}
	return "reported " + cmp.Or(words[answer.Result], "an error")
}

// tellCall says what a call has got from the server, and what it has told its caller.
func (t *Trace) tellCall(answer *history.Event) string {
	words := callWords(answer.Do, answer.Host) + " " + outcome(answer)
	switch c := t.mainCommand(answer.Op); {
	case c != nil && !c.isLate():
		return words + " after " + c.title() + " " + c.fate()
	case c == nil && !t.Threaded:
		return words + " without a command for the lock"
	}
	return words
}

// sentence adds the capital and the full stop. The name of a host keeps its small letter.
func sentence(words string) string {
	beginsWith := func(host string) bool { return strings.HasPrefix(words, host) }
	if !slices.ContainsFunc(stepping.HostNames, beginsWith) {
		words = prose.Capital(words)
	}
	return strings.TrimSuffix(words, ".") + "."
}
