package bug

import (
	"fmt"

	"lockchaos/history"
)

// brokenPromise returns the breach of a hold that did not keep a rival out. The trace shows the step only if the rival
// came between a read and a write of an acquire.
func (x *Failure) brokenPromise() breach {
	for _, h := range x.parties {
		write := x.mainCommand(h.grant.Op)
		if rival := x.cameBetween(write); rival != nil {
			return breach{fact: ignoresHolder, step: write, words: x.tellRace(rival, write) + ", and both calls reported success"}
		}
	}
	return breach{fact: ignoresHolder, words: x.finding() + x.assumedLease(), vague: true}
}

// racedSideWrites suspects the other writes of an acquire in such a race, such as the removal of an expired row.
// If the server's log shows their effect, rule 1 reports them.
func (x *Failure) racedSideWrites() (all []breach) {
	if x.observed || x.WrongLease != 0 || x.Can.Read || x.Can.Permits > 1 {
		return nil
	}
	for _, c := range x.ran {
		grants := c.endsAs(history.OK) && c == x.mainCommand(c.Op)
		if !c.acquires() || c.Idle || grants || c.Title == "COMMIT" {
			continue
		}
		rival := x.cameBetween(c)
		if rival == nil || x.leaseIsOver(rival, x.mainCommand(rival.grant.Op).SentAt) {
			continue
		}
		words := fmt.Sprintf("%s. That command then %s", x.tellRace(rival, c), x.fate(c))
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
