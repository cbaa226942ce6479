package bug

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
)

// This file reads a lock on several servers.

func (t *Trace) hasSeveralServers() bool { return t.History.Header.Quorum > 1 }

func onSeveralServers(x *Failure, _ breach) bool { return x.hasSeveralServers() }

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

// slowestTry returns the longest first try of an acquire within a blockage. It ends with the call, or with a second
// write to one server.
func (x *Failure) slowestTry() (host string, took time.Duration) {
	for _, call := range x.events {
		hasDied := func(e *history.Event) bool { return isExit(e) && e.Host == call.Host }
		if call.Kind != history.Call || call.Do != history.Acquire || x.last(hasDied) != nil {
			continue
		}
		began, end := max(call.T, x.At), x.harmEnds()
		if answer := x.returns[call.Op]; answer != nil {
			end = min(end, answer.T)
		}
		asked := map[string]bool{}
		for _, c := range x.writes {
			if c.Op != call.Op || c.SentAt < began {
				continue
			}
			if asked[c.Node] {
				end = min(end, c.SentAt)
			}
			asked[c.Node] = true
		}
		if end-began > took {
			host, took = call.Host, end-began
		}
	}
	return host, took
}

func hasSlowTry(x *Failure, _ breach) bool {
	_, took := x.slowestTry()
	return took > x.limits.MostOfLease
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
	step = cmp.Or(step, lastOf(x.commands, func(c *command) bool {
		isOfParty := x.parties == nil || slices.ContainsFunc(x.parties, func(h *hold) bool { return h.host == c.Host })
		return isOfParty && c.Sent < x.end && c.Writes && !x.looksLikeRelease(c)
	}))
	if step == nil {
		return ""
	}
	var answered, had []string
	round := slices.DeleteFunc(x.roundOf(step), func(c *command) bool { return c.After > x.end })
	for _, c := range round {
		if x.gotReply(c) {
			answered = append(answered, c.Node)
		}
	}
	words := fmt.Sprintf("Servers that answered %s without an error or a timeout: %s.", step.Host, listOrNone(answered))
	if x.records == nil {
		return words
	}
	moment, when := x.momentOf(step, round), "at that step"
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

// gotReply reports whether a command, or a copy that the client has sent in its place, got a good reply before the harm.
func (x *Failure) gotReply(c *command) bool {
	return slices.ContainsFunc(x.commands, func(o *command) bool {
		isAnswered := o.Ran && o.Replied != 0 && o.Replied <= x.end && !o.isUnanswered()
		return isAnswered && (o == c || c.isTwin(o) && sentBlindly(c, o))
	})
}

// momentOf returns the event before a release, and the event after any other step. Copies to the other servers count
// as a part of the step, unless they ran long before or after it.
func (t *Trace) momentOf(step *command, round []*command) int64 {
	moment := max(step.After, step.Sent)
	if t.looksLikeRelease(step) {
		for i := slices.Index(t.writes, step); i >= 0 && slices.Contains(round, t.writes[i]); i-- {
			moment = t.writes[i].After
		}
		return moment
	}
	for _, c := range round {
		if c.isLate() == step.isLate() {
			moment = max(moment, c.UpTo)
		}
	}
	return moment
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
