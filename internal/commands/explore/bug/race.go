package bug

import (
	"fmt"
	"slices"

	"lockchaos/checker"
	"lockchaos/internal/history"
)

// brokenPromise returns the breach of a hold that did not keep a rival out. The trace shows the step only if the rival
// came between a read and a write of an acquire, or between its write and the commit.
func (x *Failure) brokenPromise() breach {
	for _, h := range x.parties {
		write := x.mainCommand(h.grant.Op)
		if rival := x.cameBetween(write); rival != nil {
			return breach{fact: ignoresHolder, step: write, words: x.tellRace(rival, write) + ", and both calls reported success"}
		}
	}
	for _, h := range x.parties {
		write := x.mainCommand(h.grant.Op)
		if first := x.uncommittedAt(write); first != nil {
			words := fmt.Sprintf("%s ran before %s was committed, and did not wait for it. Both calls reported success", write, first)
			return breach{fact: ignoresHolder, step: write, words: words}
		}
	}
	return breach{fact: ignoresHolder, words: x.Headline() + x.assumedLease(), vague: true}
}

// uncommittedAt returns a rival's write that had run before write, but was committed only after it. It returns nil if
// there is none, or if write is nil.
func (x *Failure) uncommittedAt(write *command) *command {
	if write == nil || write.Blocked {
		return nil
	}
	for _, rival := range x.parties {
		first := x.mainCommand(rival.grant.Op)
		commitsLater := func(c *command) bool { return c.Op == rival.grant.Op && c.Title == "COMMIT" && c.ranAfter(write) }
		if first != nil && write.ranAfter(first) && slices.ContainsFunc(x.writes, commitsLater) {
			return first
		}
	}
	return nil
}

// usedOtherKeys reports two holders whose acquires have no key in common, so that neither could see the other.
// A recorded lease rules that out, because a script can also reach keys that it does not declare.
func (x *Failure) usedOtherKeys() []breach {
	if !x.is(checker.DoubleGrant) || len(x.parties) != 2 || x.Threaded || slices.ContainsFunc(x.ran, (*command).SetsLease) {
		return nil
	}
	first, second := x.keysOf(x.parties[0]), x.keysOf(x.parties[1])
	isShared := func(key string) bool { return slices.Contains(second, key) }
	if first == nil || second == nil || slices.ContainsFunc(first, isShared) {
		return nil
	}
	return []breach{{
		fact: ignoresHolder, step: x.mainCommand(x.parties[1].grant.Op), decisive: true, was: nameOf(string(history.Acquire), claimsTooMuch),
		words: x.Headline() + ". The two holders wrote different keys",
	}}
}

func (t *Trace) keysOf(h *hold) (keys []string) {
	for _, c := range t.commands {
		if c.Op == h.grant.Op {
			keys = append(keys, c.Keys...)
		}
	}
	return keys
}

// racedSideWrites suspects the other writes of an acquire in such a race, such as the removal of an expired row.
// If their effect is sure, rule 1 reports them.
func (x *Failure) racedSideWrites() (all []breach) {
	if x.WrongLease != 0 || x.Can.Read || x.Can.Permits > 1 {
		return nil
	}
	for _, c := range x.ran {
		grants := c.endsAs(history.OK) && c == x.mainCommand(c.Op)
		if !c.acquires() || !c.isUnsure || grants || c.Title == "COMMIT" {
			continue
		}
		rival := x.cameBetween(c)
		if rival == nil || x.leaseIsOver(rival, x.mainCommand(rival.grant.Op).SentAt) {
			continue
		}
		words := fmt.Sprintf("%s. That command then %s", x.tellRace(rival, c), c.fate())
		all = append(all, breach{fact: ignoresHolder, step: c, suspect: true, words: words})
	}
	return all
}

// cameBetween looks for a race: a call reads, a rival takes the lock, and the call then writes.
// It returns the rival's hold, or nil. write may be nil.
func (x *Failure) cameBetween(write *command) *hold {
	if write == nil {
		return nil
	}
	read := x.readBefore(write)
	return lastOf(x.parties, func(rival *hold) bool {
		c := x.mainCommand(rival.grant.Op)
		return read != nil && c != nil && c.ranAfter(read) && c.place < write.place
	})
}

func (x *Failure) tellRace(rival *hold, write *command) string {
	return fmt.Sprintf("%s took the lock between %s and %s", rival.host, x.readBefore(write).title(), write)
}
