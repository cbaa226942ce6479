// Package knownbug turns an entry of the list of known bugs into the form that a result saves.
package knownbug

import (
	"lockchaos/internal/engine/libraries/bugs"
	"lockchaos/internal/engine/results"
)

// OfFinding returns the known bug that shows as a kind of finding on a built-in lock, or nil.
func OfFinding(lock, finding string) *results.KnownBug {
	for _, b := range bugs.All() {
		if b.Lock == lock && b.Finding == finding {
			return Entry(b)
		}
	}
	return nil
}

// Entry leaves out the remedy, which depends on the version of the library.
func Entry(b *bugs.Bug) *results.KnownBug {
	known := &results.KnownBug{Name: b.Library.Name + "/" + b.Name(), Summary: b.Summary, Kind: b.Kind, Condition: b.Condition}
	if len(b.References) > 0 {
		known.Address = b.References[0].URL
	}
	return known
}
