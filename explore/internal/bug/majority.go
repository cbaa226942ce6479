package bug

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/explore/internal/effect"
	"lockchaos/explore/internal/stepping"
	"lockchaos/history"
)

// This file reads a lock on several servers.

func (t *Trace) hasSeveralServers() bool { return t.History.Header.Quorum > 1 }

func lacksMajority(x *Failure, b breach) bool {
	return x.hasSeveralServers() && x.votesFor(b.answer.Op) < x.History.Header.Quorum
}

// votesFor returns the most servers that have kept the same write of a call.
func (x *Failure) votesFor(op int64) int {
	votes := map[string]string{} // the command that each server has accepted
	for _, c := range x.writes {
		switch {
		case c.Op != op || c.isLate() || c.Kind == effect.Nothing:
		case x.looksLikeRelease(c):
			delete(votes, c.Node)
		default:
			votes[c.Node] = c.Text
		}
	}
	alike, most := map[string]int{}, 0
	for _, text := range votes {
		alike[text]++
		most = max(most, alike[text])
	}
	return most
}

// onlyMinorityIsDown holds if each host could reach a majority in the middle of the blockage, but not all servers.
func onlyMinorityIsDown(x *Failure, _ breach) bool {
	down := map[string]bool{}
	for _, f := range x.openFaults(x.At + x.Lasted/2) {
		if f.Name != string(stepping.Unreachable) {
			continue
		}
		for _, link := range f.Targets {
			_, node, _ := strings.Cut(link, ">")
			down[node] = true
		}
	}
	return x.isBlockage() && len(down) > 0 && len(down) < x.History.Header.Quorum
}

// failedWhileFree returns the last try of an acquire that failed during the blockage, although no server had a lock
// when it began. It returns nil if there is none.
func (x *Failure) failedWhileFree() *command {
	return lastOf(x.commands, func(c *command) bool {
		isTaken := func(node string) bool { return x.holderOn(node, c.call) != "" }
		hasFailed := c.acquires() && c.answer != nil && !isSuccess(c.answer) && c.answer.Seq <= x.end
		isTry := c.Writes && !x.looksLikeRelease(c)
		return hasFailed && isTry && x.records != nil && c.call.T >= x.At && !slices.ContainsFunc(stepping.NodeNames, isTaken)
	})
}

// skipsServer holds if a release has sent nothing to a server that still had the lock of its holder.
func skipsServer(x *Failure, b breach) bool {
	if b.answer == nil || !x.hasSeveralServers() {
		return false
	}
	return slices.ContainsFunc(stepping.NodeNames, func(node string) bool {
		wasAsked := slices.ContainsFunc(x.commands, func(c *command) bool { return c.Op == b.answer.Op && c.Node == node })
		return !wasAsked && x.holderOn(node, b.answer) == b.answer.Host
	})
}

// countsOnEachServer holds if the token of a lock on several servers went back after a fault.
func countsOnEachServer(x *Failure, _ breach) bool {
	return x.is(checker.TokenRegression) && x.hasSeveralServers() && x.hasFault()
}

// holderOn returns the host whose lock a server had after an event, or "".
func (t *Trace) holderOn(node string, after *history.Event) string {
	last := lastOf(t.records, func(e *history.Event) bool { return e.Node == node && e.Seq <= after.Seq })
	if !effect.Keeps(last, after.T) {
		return ""
	}
	taken := lastOf(t.records, func(e *history.Event) bool {
		return e.Node == node && e.Seq <= after.Seq && e.Change.How == history.ChangeSet
	})
	return cmp.Or(cmp.Or(taken, last).Host, "a worker")
}

// tellServers says which servers had the lock at a step, and which have answered it. Without a step, it tells of the
// last try before the harm.
func (x *Failure) tellServers(step *command) string {
	if !x.hasSeveralServers() {
		return ""
	}
	isAtEnd := step == nil
	step = cmp.Or(step, lastOf(x.commands, func(c *command) bool { return c.Sent < x.end && c.Writes && !x.looksLikeRelease(c) }))
	if step == nil {
		return ""
	}
	var answered, had []string
	moment := max(step.After, step.Sent)
	for _, c := range x.roundOf(step) {
		if c.After > x.end {
			continue
		}
		if c.Ran && c.Replied != 0 && c.Replied <= x.end && !c.isUnanswered() {
			answered = append(answered, c.Node)
		}
		if !x.looksLikeRelease(step) && !c.isLate() {
			moment = max(moment, c.UpTo)
		} else if c.Ran {
			moment = min(moment, c.After)
		}
	}
	words := fmt.Sprintf("Servers that answered %s without an error: %s.", step.Host, listOrNone(answered))
	if x.records == nil {
		return words
	}
	when := "at that step"
	if isAtEnd {
		moment, when = x.end, "at the end"
	}
	for _, node := range stepping.NodeNames {
		if host := x.holderOn(node, x.events[max(moment, 1)-1]); host != "" {
			had = append(had, node+" for "+host)
		}
	}
	return words + " Servers with the lock " + when + ": " + listOrNone(had) + "."
}

// roundOf returns a command and its copies to the other servers.
func (t *Trace) roundOf(step *command) (round []*command) {
	place := slices.Index(t.commands, step)
	for _, node := range stepping.NodeNames {
		var nearest *command
		least := len(t.commands)
		for i, c := range t.commands {
			isCopy := c.Node == node && c.Client == step.Client && c.Op == step.Op && c.Text == step.Text && c.Shape == step.Shape
			isOfRound := c.Op != 0 || (c.SentAt-step.SentAt).Abs() <= t.limits.Slow // all renewals are alike
			if distance := max(i-place, place-i); isCopy && isOfRound && distance < least {
				nearest, least = c, distance
			}
		}
		if nearest != nil {
			round = append(round, nearest)
		}
	}
	return round
}

func listOrNone(words []string) string { return cmp.Or(strings.Join(words, ", "), "none") }
