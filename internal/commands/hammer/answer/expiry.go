package answer

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/odds"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
)

// This file words the violations by job overruns and worker pauses, and the lease that prevents them.

// onExpiries comes first if the user has measured times, or if job overruns or worker pauses cause most violations. It
// follows from the user's numbers alone, so it also holds after an inconclusive test.
func (t table) onExpiries() string {
	y := t.r.Year
	if y == nil || y.Expiries == nil && y.Dominant() == nil {
		return t.onOverruns()
	}
	e, most := y.Dominant(), mostByServers(y)
	if e == nil {
		return cmp.Or(onMinorExpiries(y, true), t.onOverruns())
	}
	words := fmt.Sprintf("%s cause %s a year%s", causesOf(*e), violationCount(amount(*e.Total())), ifExtrapolated(e.IsExtrapolated))
	if most == nil {
		words += ", and no choice of servers prevents them."
	} else {
		words = fmt.Sprintf("The choice of servers hardly matters for safety. %s, while server faults cause %s in the worst set-up.", words, amount(*most))
	}
	share := onOutlasting(*e)
	if o := t.r.Settings.Overruns; o != nil && share == "" && !e.Watchdog {
		share = o.Words()
	}
	return joined(share, words, onLease(*e, "these violations"), againstExpiries(*e))
}

// onOverruns gives the share of the jobs that outlast the lease, which needs no estimate.
func (t table) onOverruns() string {
	o := t.r.Settings.Overruns
	if o == nil {
		return ""
	}
	words := joined("The lease is "+duration.Exact(o.Lease)+".", o.Words())
	if mostOverruns(o) > 0 {
		words += " Unless the lock renews its lease, each such job can overlap with the next holder without any fault. The table does not count that."
	}
	return words
}

// mostOverruns is the largest share of jobs that the user's input puts beyond the lease. o may be nil.
func mostOverruns(o *tally.Overruns) float64 {
	if o == nil {
		return 0
	}
	return max(o.Share, float64(o.MaybeOver)/float64(max(1, o.Count)))
}

// butOverruns ends a title that would otherwise say only that mutual exclusion held.
func (t table) butOverruns() string {
	o := t.r.Settings.Overruns
	switch most := mostOverruns(o); {
	case most == 0:
		return ""
	case o.PercentilesEnd > 0 || most > o.Share:
		return ", but up to " + withDigits(100*most, 2, math.Ceil) + " % of your jobs may outlast the lease"
	}
	return ", but " + withDigits(100*o.Share, 2, math.Round) + " % of your jobs outlast the lease"
}

// onHiddenExpiries keeps a small count from looking safe, if it rests on percentiles.
func onHiddenExpiries(y *annual.Year) string {
	if y.Dominant() != nil {
		return ""
	}
	return onMinorExpiries(y, false)
}

// onMinorExpiries has the limits of the input, for one of two places: that of files, or that of percentiles. It takes
// the lock that depends on most of the input.
func onMinorExpiries(y *annual.Year, ofFiles bool) string {
	var e annual.Expiry
	for _, col := range slices.Backward(y.Columns) {
		if other := y.ExpiryOf(col); other.Total() != nil && len(other.Outlasting) >= len(e.Outlasting) {
			e = other
		}
	}
	hasFile := slices.ContainsFunc(e.Outlasting, func(o odds.Outlasting) bool { return o.Count > 0 })
	if hasFile != ofFiles || !hasFile && e.Caveat(duration.Exact) == "" {
		return ""
	}
	return joined(onOutlasting(e), onLease(e, "the violations by expired leases"))
}

func onOutlasting(e annual.Expiry) string {
	return joined(lists.Map(e.Outlasting, odds.Outlasting.Words)...)
}

func ifExtrapolated(is bool) string {
	if is {
		return " (extrapolated)"
	}
	return ""
}

func onLease(e annual.Expiry, violations string) (words string) {
	if e.Lease.TTL > 0 {
		words = fmt.Sprintf("A lease of %s brings %s below %g a year, but a worker that dies then blocks its key for that long.", duration.Exact(e.Lease.TTL), violations, annual.FewExpiries)
	}
	return joined(words, e.Caveat(duration.Exact))
}

// causesOf names job overruns, worker pauses or both as the subject of a sentence. It leaves out a cause that accounts
// for less than a fifth of the expired leases.
func causesOf(e annual.Expiry) string {
	matters := func(part *annual.Estimate) bool { return part != nil && part.Mean >= e.Total().Mean/5 }
	switch {
	case !matters(e.Pauses):
		return "Job overruns"
	case !matters(e.Overruns):
		return "Worker pauses"
	}
	return "Job overruns and worker pauses"
}

func againstExpiries(e annual.Expiry) string {
	switch left := e.WithWatchdog; {
	case e.Watchdog:
		return "The watchdog does not help, because it is paused with its worker."
	case left == nil:
		return "A watchdog, which renews the lease, prevents overruns."
	case left.Mean > e.Total().Mean/2:
		return "A watchdog would not help much, because it is paused with its worker."
	default:
		return "With a watchdog, which renews the lease, the count is " + amount(*left) + " a year" + ifExtrapolated(e.IsWatchdogExtrapolated) + "."
	}
}
