package bug

import (
	"fmt"
	"slices"

	"lockchaos/checker"
	"lockchaos/checker/election"
	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/text/lists"
)

// campaignFailure is a broken rule of an election, with the commands that explain it.
type campaignFailure struct {
	*Trace
	election.Breach
}

// OfElection names the bug behind a breach. Each rests on a harm or on the server's log, so none needs a test.
func (t *Trace) OfElection(found election.Breach) Breach {
	x := campaignFailure{t, found}
	b := x.explain()
	if f := assumptions[t.Hit.Kind]; f != "" {
		b = breach{fact: f, words: x.Words()}
	}
	failure := &Failure{Trace: t, Finding: new(checker.Finding)}
	unnamed := b
	unnamed.step = nil // its command is no part of the name
	named := failure.named(unnamed)
	named.ToDo = failure.toDo(b, named.Identity)
	if b.step != nil {
		named.Note = b.step.Note
	}
	return named
}

func (x campaignFailure) explain() breach {
	switch x.Kind {
	case election.Trespass:
		return x.trespass(x.commands[x.From.Value], x.Effect())
	case election.NeedlessOverlap:
		return x.needlessOverlap()
	case election.EndlessOverlap:
		return x.endlessOverlap()
	case election.NoLeader:
		return x.vacancy()
	case election.StoppedLeader:
		return x.stoppedLeader()
	case election.FailingStop:
		return breach{fact: raises, call: string(stepping.Stop), words: x.Words()}
	case election.Abdication:
		return breach{fact: stepsDown, words: x.Words()}
	case election.HangingStop:
		return breach{fact: neverEnds, words: x.Words()}
	}
	return x.crash()
}

// crash names a command only after an error reply. A broken connection can also end a process outside any call.
func (x campaignFailure) crash() breach {
	b := breach{fact: crashes, words: x.Words()}
	if x.hitBy(stepping.ReadOnly) || x.hitBy(stepping.SerializationFailure) || x.hitBy(stepping.NoScript) {
		b.step = x.mishandled(x.lastBy(x.Host.Name, x.To))
	}
	return b
}

// lastBy returns the last command that a host has sent before an event, or nil. A COMMIT tells nothing unless it fails.
func (x campaignFailure) lastBy(host string, before *history.Event) *command {
	return lastOf(x.commands, func(c *command) bool {
		isRoutine := (c.Title == "COMMIT" || c.Title == "ROLLBACK") && !c.hasFailed()
		return c.Host == host && c.Sent < before.Seq && !isRoutine && !c.Asked
	})
}

func (c *command) hasFailed() bool { return !c.Ran || c.Replied == 0 && !c.Blocked }

// isRecent reports whether a command was sent in the second half of the breach. c may be nil.
func (x campaignFailure) isRecent(c *command) bool {
	return c != nil && c.SentAt > (x.From.T+x.To.T)/2 && c.Sent < x.To.Seq
}

func (x campaignFailure) trespass(c *command, did string) breach {
	b := breach{fact: ignoresOwner, call: c.job(), step: c, words: c.title() + " of " + c.Host + " " + did}
	read := lastOf(x.commands[:slices.Index(x.commands, c)], func(o *command) bool {
		isCopy := o.Text == c.Text && o.Replied == 0
		isQueued := c.Title == "EXEC" && o.Title != "EXEC" && o.Writes
		return o.Host == c.Host && !o.Asked && o.Ran && !isCopy && !isQueued
	})
	if read == nil || read.Writes || read.Replied == 0 || read.Call != c.Call {
		return b
	}
	if read.RanAt > x.Other.Elected.T { // the check has seen the successor
		if x.sharesOwner(c) {
			return breach{fact: isShared, words: b.words + ". Both had written the same value into the key"}
		}
		return b
	}
	b.fact = checksTooEarly
	b.words += fmt.Sprintf(". %s had sent %s before, as a separate command", c.Host, read.title())
	return b
}

// sharesOwner reports whether a command has met a lease with a value that its own host had used before.
func (x campaignFailure) sharesOwner(c *command) bool {
	return c.Met != nil && slices.ContainsFunc(x.writes[:c.place], func(o *command) bool {
		return o.Host == c.Host && o.SetsLease() && o.Change.Owner == c.Met.Owner
	})
}

// race returns the read and the write with which a host has won, if its rival has written between them.
func (x campaignFailure) race(host, rival string) (read, write *command) {
	write = lastOf(x.writes, func(c *command) bool { return c.Host == host && c.After < x.From.Seq && !c.Idle })
	if write == nil {
		return nil, nil
	}
	read = lastOf(x.commands[:slices.Index(x.commands, write)], func(c *command) bool { return c.Host == host && !c.Writes && !c.Asked })
	inSameTry := read != nil && write.SentAt-read.RanAt < tolerance.Instant
	comesBetween := func(c *command) bool { return c.Host == rival && !c.Idle && c.ranAfter(read) }
	if !inSameTry || !slices.ContainsFunc(x.writes[:write.place], comesBetween) {
		return nil, nil
	}
	return read, write
}

func (x campaignFailure) needlessOverlap() breach {
	if read, write := x.race(x.Host.Name, x.Other.Name); write != nil {
		words := fmt.Sprintf("%s. %s had won between %s and %s", x.Words(), x.Other.Name, read.title(), write)
		return breach{fact: checksTooEarly, call: string(stepping.Campaign), step: write, words: words}
	}
	wasKeptOut := slices.ContainsFunc(x.commands, func(c *command) bool {
		return c.Host == x.Host.Name && !c.Asked && c.SentAt > x.Other.Elected.T && c.SentAt < x.From.T-tolerance.Instant
	})
	if wasKeptOut && !x.hitBy(stepping.Switch) {
		return breach{fact: losesLease, words: x.Words() + ". " + x.tellLast(x.Other, x.From)}
	}
	tookLease := func(c *command) bool { return c.Host == x.Host.Name && c.After < x.From.Seq && c.SetsLease() }
	return breach{fact: ignoresLeader, step: lastOf(x.writes, tookLease), words: x.Words()}
}

// mishandled returns a command if the candidate has fallen silent after its error, or nil.
func (x campaignFailure) mishandled(last *command) *command {
	if last == nil || !last.hasFailed() || x.isRecent(last) {
		return nil
	}
	return last
}

func (x campaignFailure) endlessOverlap() breach {
	last := x.lastBy(x.Host.Name, x.To)
	switch c := x.renewalOfOthersLease(); {
	case c != nil:
		b := x.trespass(c, verbs[c.Kind]+" the lease of the leader "+x.Other.Name)
		b.words += ". " + x.Words()
		return b
	case x.Host.AwaitsLong:
		return breach{fact: awaitsReply, words: x.Words() + ". It waited for a reply all that time"}
	case x.Host.Hindered() && last != nil && last.Call == stepping.Renewal:
		return breach{fact: ignoresErrors, words: x.Words() + ". It could not reach the server all that time" + tellEnd(x.Host)}
	case last != nil && last.hasFailed(), x.Host.Ended != nil, x.fellSilent(last):
		return breach{fact: ignoresErrors, step: x.mishandled(last), words: x.Words() + ". " + x.tellLast(x.Host, x.To) + tellEnd(x.Host)}
	}
	return breach{fact: ignoresLoss, words: x.Words() + ". " + x.tellLast(x.Host, x.To)}
}

// renewalOfOthersLease returns the first renewal with which one of two leaders has changed the lease of the other, or nil.
func (x campaignFailure) renewalOfOthersLease() *command {
	return lists.Find(x.writes, func(c *command) bool {
		inOverlap := x.From.Seq <= c.After && c.After < x.To.Seq
		return inOverlap && c.Host == x.Host.Name && c.Call == stepping.Renewal && c.taker != nil && c.taker.Host == x.Other.Name
	})
}

// fellSilent reports whether a leader had renewed until a fault broke its connection, and never since.
func (x campaignFailure) fellSilent(last *command) bool {
	return last != nil && last.Call == stepping.Renewal && last.SentAt <= x.Hit.At
}

func (x campaignFailure) stoppedLeader() breach {
	if c := x.writeAfterStop(); c != nil {
		return breach{fact: outlivesStop, call: string(stepping.Campaign), words: x.Words() + ". It still sent " + c.title()}
	}
	if x.Host.Elected.Seq > x.Host.Stopping.Seq {
		return breach{fact: outlivesStop, call: "leader", words: x.Words() + ". It was elected after the call of stop"}
	}
	return breach{fact: outlivesStop, call: "leader", words: x.Words()}
}

func (x campaignFailure) writeAfterStop() *command {
	return lastOf(x.writes, func(c *command) bool { return c.Call == stepping.Stop && x.isRecent(c) && !c.Idle })
}

func (x campaignFailure) vacancy() breach {
	last := x.lastBy(x.Host.Name, x.To)
	b := breach{words: x.Words() + ". " + x.tellLast(x.Host, x.To) + tellEnd(x.Host)}
	wasRefused := func(c *command) bool {
		return x.isRecent(c) && c.Call == stepping.Campaign && !c.hasFailed() && !c.Asked
	}
	switch c := x.writeAfterStop(); {
	case c != nil:
		b.fact, b.call = outlivesStop, string(stepping.Campaign)
		b.words = fmt.Sprintf("%s. %s had stopped, but still sent %s", x.Words(), c.Host, c.title())
	case x.isRecent(last) && last.hasFailed():
		b.fact = keepsFailing
	case !x.Host.AwaitsLong && !slices.ContainsFunc(x.commands, wasRefused):
		b.fact, b.step = givesUp, x.mishandled(last)
	case x.endsFree():
		b.fact = keepsFailing
	default:
		return x.keptLock()
	}
	return b
}

// keptLock names the command that keeps the candidates out, if the server's log shows it.
func (x campaignFailure) keptLock() breach {
	if b, found := x.leftInSession(); found {
		return b
	}
	b := breach{fact: outlivesLeader, words: x.Words()}
	b.step = lastOf(x.writes, func(c *command) bool { return c.After < x.To.Seq && c.SetsLease() })
	switch c := b.step; {
	case c == nil:
		b.words += ". It kept trying or waiting"
		if e := lastOf(x.events[:x.To.Seq], func(e *history.Event) bool { return e.Code == election.Leads }); e != nil {
			b.words += ". The last leader was " + e.Host + ". " + x.tellLast(election.Candidate{Name: e.Host}, x.To)
		}
	case c.until() == 0:
		b.words += fmt.Sprintf(". %s had left the key without an expiry", c.Host)
	case x.isRecent(c):
		b.words += fmt.Sprintf(". %s did not lead, but kept setting the lease with %s", c.Host, c.title())
	default:
		b.words += fmt.Sprintf(". The %s of %s had set the lease to %s, and nobody removed it", c.job(), c.Host, election.Seconds(c.lease()))
	}
	return b
}

// endsFree reports whether the server's log shows no lease at the end of the breach.
func (x campaignFailure) endsFree() bool {
	last := lastOf(x.records, func(e *history.Event) bool { return e.Seq <= x.To.Seq })
	return last != nil && !effect.Keeps(last, x.To.T)
}

func (x campaignFailure) tellLast(c election.Candidate, at *history.Event) string {
	last := x.lastBy(c.Name, at)
	if last == nil {
		return c.Name + " had sent no command"
	}
	if at == x.To && x.isRecent(last) {
		return fmt.Sprintf("%s still sent commands: at last, %s %s", c.Name, last.title(), last.fate())
	}
	return fmt.Sprintf("The last command of %s was sent %s before: %s %s", c.Name, election.Seconds(at.T-last.SentAt), last.title(), last.fate())
}

func tellEnd(c election.Candidate) string {
	if c.Ended == nil {
		return ""
	}
	return fmt.Sprintf(". The adapter reported that %.160s", c.Ended.Text)
}
