package bug

import (
	"slices"
	"strings"

	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/text/lazy"
)

// This file has the conditions about owner values.

// sharesValues holds if two clients take the lock with the same writes, apart from timestamps.
// A script may draw a value of its own, so it counts only if the record shows that it does not.
func sharesValues(x *Failure, _ breach) bool {
	return slices.ContainsFunc(x.holds, func(h *hold) bool {
		take := x.mainCommand(h.grant.Op)
		if take == nil || take.Keys == nil && take.Title != "EXEC" {
			return false
		}
		storesConstant := take.Change != nil && (take.passes(take.Change.Owner) || x.isCommonValue(take.Change.Owner))
		isUnique := func(c *command) bool {
			repeatsIt := func(o *command) bool { return o.Client != c.Client && timeless(o.Text) == timeless(c.Text) }
			return c.Op == h.grant.Op && c.Writes && !slices.ContainsFunc(x.commands, repeatsIt)
		}
		return (take.Name != "" || storesConstant) && !slices.ContainsFunc(x.commands, isUnique)
	})
}

// timeOfDay matches a Unix timestamp in any unit, or a time such as 12:30:59.
var timeOfDay = lazy.Compile(`\b(1[7-9]|2\d)\d{8}(\d{3}){0,3}(\.\d+)?\b|\d\d:\d\d:\d\d(\.\d+)?`)

// timeless removes the time from a text. It tells no two owners apart, because they can ask at the same moment.
func timeless(text string) string { return timeOfDay.ReplaceAllString(text, "") }

// reusesValue holds if two acquires send the same command to take the lock, and so the same owner value.
// An advisory lock has no such value.
func reusesValue(x *Failure, b breach) bool {
	take := takeOf(b.step)
	return b.kept == nil && slices.ContainsFunc(x.commands, func(o *command) bool { return o.repeats(take) && !x.isSameCall(o, take) })
}

// retriesWithValue holds if an acquire has sent such a command again, although it had got the reply.
func retriesWithValue(x *Failure, b breach) bool {
	shape := takeOf(b.step).Shape
	for i, first := range x.commands {
		isRetry := func(o *command) bool {
			return o.Node == first.Node && o.repeats(first) && !sentBlindly(first, o) && x.isSameCall(first, o)
		}
		if b.kept == nil && first.Shape == shape && first.Ran && slices.ContainsFunc(x.commands[i+1:], isRetry) {
			return true
		}
	}
	return false
}

// takeOf returns the command that has written the owner value, if c has only set the expiry.
func takeOf(c *command) *command {
	if c.Kind != effect.Took && c.taker != nil && c.taker.Op == c.Op {
		return c.taker
	}
	return c
}

func (c *command) repeats(take *command) bool {
	hasArguments := c.Title != "EXEC" && c.Title != "COMMIT"
	return c.acquires() && c.Shape == take.Shape && hasArguments && timeless(c.Text) == timeless(take.Text)
}

// isSameCall reports whether one call has sent two commands. The history splits an acquire that waits into its tries.
func (t *Trace) isSameCall(a, b *command) bool {
	return a.Host == b.Host && !slices.ContainsFunc(t.events[min(a.Sent, b.Sent):max(a.Sent, b.Sent)], a.endsCall)
}

// passesOwner holds if a script has got the owner value of the hold that it has hit.
func passesOwner(_ *Failure, b breach) bool {
	return b.step != nil && b.step.Name == "" && b.step.Met != nil && b.step.passes(b.step.Met.Owner)
}

// sendsValueOfThread holds if a release has named the hold of another thread of its client.
func sendsValueOfThread(x *Failure, b breach) bool {
	return passesOwner(x, b) && b.step.releases() && b.step.taker != nil && b.step.taker.Host != b.step.Host
}

// passes reports whether a command has a value among the arguments after its keys. The value may be binary.
func (c *command) passes(value string) bool {
	_, rest, _ := strings.Cut(c.Text, " ")
	arguments := strings.TrimPrefix(rest, strings.Join(c.Keys, " "))
	return value != "" && strings.Contains(" "+arguments+" ", " "+value+" ")
}

// isRefusedByOwnKey holds if the copy of an acquire has met the lock that the first command had taken.
func isRefusedByOwnKey(x *Failure, b breach) bool {
	return takesLock(x, b) && b.step != nil && b.step.Kind == effect.Took && x.onlyOneTook(b.step)
}

// meetsOwnKey reports whether a command has named the key of its holder's lock, and has left that lock as it was.
func (t *Trace) meetsOwnKey(c *command) bool {
	if c == nil || !c.Ran || c.Met == nil || c.Change != nil || len(c.Keys) == 0 {
		return false
	}
	take := lastOf(t.writes, func(o *command) bool { return o.Kind == effect.Took && o.Node == c.Node && c.ranAfter(o) })
	return take != nil && take.Host == c.Host && len(take.Keys) > 0 && take.Keys[0] == c.Keys[0]
}

func scriptSparesOwnKey(x *Failure, b breach) bool { return passesOwner(x, b) && x.meetsOwnKey(b.step) }

func onlyReadsOwnKey(x *Failure, b breach) bool { return x.meetsOwnKey(b.step) && b.step.Name == "GET" }
