package plan

import (
	"cmp"

	"lockchaos/checker/trial"
	"lockchaos/internal/engine/catalogue"
)

// Find returns the fault of that name, or nil.
func Find(name string) *catalogue.Fault {
	if name == Random.Name {
		return Random
	}
	return catalogue.Find(name)
}

// KindOf returns the row in which a trial counts, or nil if it is none of ours. That keeps a row true whose holder should
// have had all servers: a violation with fewer counts in the row of a bare majority. A trial that held with fewer would
// also have held with all.
func KindOf(t trial.Trial) *catalogue.Fault {
	k := Find(t.Label)
	if t.Scripted != nil && t.BareMajority {
		return cmp.Or(k.WithBareMajority(), k)
	}
	return k
}

// HasWatchedRound reports whether a fault with rounds of its own needs a further one to show its outage.
func HasWatchedRound(k *catalogue.Fault) bool {
	return k.Alone && !k.OfDatabase && !takesTurns(k) && (!k.OfHolder || k.Combines != nil) || k == catalogue.PlannedFailover
}

// HasStretchedRound reports whether a fault with rounds of its own looks for a second holder.
func HasStretchedRound(k *catalogue.Fault) bool {
	return k.Alone && !k.OfDatabase && k != catalogue.CrashWithSettings
}
