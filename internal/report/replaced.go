package report

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/engine/results"
)

// This file pairs the locks of two hammers.

// pairLocks notes that b has replaced exactly one lock of a. Otherwise it notes the locks that only one result has.
func (x *Comparison) pairLocks(a, b *results.Result) {
	gone, added := onlyIn(a.Locks, b.Locks), onlyIn(b.Locks, a.Locks)
	if len(gone) != 1 || len(added) != 1 {
		x.unpaired = slices.Concat(gone, added)
		return
	}
	x.replaced, x.replacement = gone[0], added[0]
	x.list(sizeOfSetting, fmt.Sprintf("replaced: %s by %s", x.replaced, x.replacement))
}

// formerName returns the name that A has for a check, cell, rate or outage of B.
func (x *Comparison) formerName(name, lock string) string {
	if x.isReplaced(lock) {
		return x.replaced + strings.TrimPrefix(name, lock)
	}
	return name
}

func (x *Comparison) isReplaced(lock string) bool { return lock != "" && lock == x.replacement }

// notCompared returns the locks that only one result has, also in the parts.
func (x *Comparison) notCompared() []string {
	all := slices.Clone(x.unpaired)
	for _, p := range x.Parts {
		all = append(all, p.notCompared()...)
	}
	return all
}
