package stepping

import (
	"strings"

	"lockchaos/internal/history"
)

// Observed reports whether the record of the servers shows the holder of a lock, and the end of its lease.
func Observed(can history.Abilities) bool { return can.Permits <= 1 && !can.Read && !can.SeveralKeys }

// idleTicks lets keys expire that live for up to three leases.
const idleTicks = 6

// silences returns situations in which nobody uses the lock for a while. They reveal a key with a wrong
// expiry, which the next operation of any host would correct. These situations get no deviations.
func silences(can history.Abilities) (all []situation) {
	if Observed(can) {
		return nil
	}
	permits, share := max(can.Permits, 1), "acquire"
	if can.Read {
		share += "+read"
	}
	add := func(name string, ticks int, parts ...string) { // rivals come after the ticks
		s := written(name, parts...)
		rivals := written("", times(max(1, permits+2-len(s.programs)), strings.Repeat("work ", ticks)+"acquire release"))
		s.programs = append(s.programs, rivals.programs...)
		all = append(all, s)
	}
	add("all-dead", idleTicks, times(min(permits, 2), "acquire die"))
	add("late-release", leaseTicks+1, "acquire work work release die")
	renewals := strings.Repeat(" extend", 4)
	if can.Reentry {
		renewals += strings.Repeat(" reenter", 3)
	}
	add("dead-renewer", leaseTicks, "acquire"+renewals+" die")
	if can.Read {
		add("dead-reader", leaseTicks, share+renewals+" die", strings.Repeat(share+" release ", 2))
	}
	if permits == 1 && !can.Read {
		return all
	}

	// A visitor comes between two operations of a holder. If there is room, an older holder has died before.
	holders := "work " + share + " work extend release"
	if can.Read || permits > 2 {
		holders = share + " die; " + holders
	}
	visitor := "work " + share
	if can.TTL {
		visitor += "+short"
	}
	add("visitor-releases", leaseTicks, holders, visitor+" release die")
	add("visitor-extends", leaseTicks, holders, visitor+" extend die")
	if can.Reentry {
		add("visitor-reenters", leaseTicks, holders, visitor+" reenter die")
		add("visitor-leaves", leaseTicks, holders, visitor+" reenter leave die")
	}
	return all
}
