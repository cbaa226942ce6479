package report

import (
	"cmp"
	"fmt"
	"strings"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
)

// This file describes the locks of a batch, and compares the lock of --lock with a correct one.

// locks returns a sentence for each lock of a user or of a library. The name of a built-in lock says it all.
func (d *Digest) locks() (all []string) {
	runs := map[string][]*RunSummary{}
	for _, c := range d.Cells {
		runs[c.System] = append(runs[c.System], c.Runs...)
	}
	for _, system := range d.systems() {
		library, topology, basis := reach(runs[system])
		name, on := cmp.Or(library, system), ""
		if name == locks.External {
			name = "your own lock"
		}
		if topology != "" {
			on = " on " + topology
		}
		if words := compared(runs[system], on); words != "" {
			all = append(all, strings.Join(lists.AppendNew(nil, name+": "+words, basis), "; ")+".")
		} else if !d.replaced() && library+on+basis != "" { // with --lock, this is the canary
			all = append(all, strings.Join(lists.AppendNew(nil, "Tested: "+name+on, basis), "; ")+".")
		}
	}
	return all
}

// compared says how the lock of --lock compares with a correct one. It returns "" without --lock.
// Only a safety result counts as a difference: the machine may have caused any other difference.
// A known fault is as expected, but it is still a difference.
func compared(all []*RunSummary, on string) string {
	runs, same, prevented, limited := 0, 0, 0, 0
	worse, findings := 0, []string(nil)
	for _, t := range all {
		if t.Lock == "" || t.Replaced && t.AsExpected {
			continue
		}
		runs++
		if t.ExitCode() != results.ExitUnexpected && len(t.Known) == 0 {
			switch {
			case !t.AsExpected || t.Doubted():
			case t.prevented() != "":
				prevented++
			case showsLimit(t.Verdict):
				limited++
			case !t.unclear():
				same++
			}
			continue
		}
		worse++
		for _, d := range t.Differences {
			if d.Kind == scenario.Safety {
				findings = lists.AppendNew(findings, d.Finding)
			}
		}
		for _, id := range t.Known {
			findings = lists.AppendNew(findings, id+" (known)")
		}
	}
	where := count(runs, "run") + on
	switch {
	case runs == 0:
		return ""
	case worse > 0:
		s := strings.TrimSuffix(fmt.Sprintf("worse than a correct lock in %d of %s: %s", worse, count(runs, "run"), strings.Join(findings, ", ")), ": ")
		if on != "" {
			s += "; it ran" + on
		}
		return s
	case prevented+limited > 0:
		return noBug(where, prevented, limited, runs-same-prevented-limited)
	case same == 0:
		return "no run" + on + " shows how it compares with a correct lock"
	case same < runs:
		return fmt.Sprintf("no difference from a correct lock in %d of %s, and the others are inconclusive", same, where)
	}
	return "no difference from a correct lock in " + where
}

// noBug describes runs without a bug, of which some differ from a plain lock by design.
func noBug(all string, prevented, limited, unclear int) string {
	parts := []string{"no bug found in " + all}
	if prevented > 0 {
		parts = append(parts, fmt.Sprintf("it prevented the loss of the lock in %d", prevented))
	}
	if limited > 0 {
		parts = append(parts, fmt.Sprintf("a limit of its design showed in %d", limited))
	}
	if unclear > 0 {
		parts = append(parts, fmt.Sprintf("%d inconclusive", unclear))
	}
	return strings.Join(parts, ", ")
}
