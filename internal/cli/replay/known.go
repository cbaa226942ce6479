package replay

import (
	"cmp"
	"fmt"
	"strings"

	"lockchaos/internal/engine/libraries/knownbug"
	"lockchaos/internal/engine/results"
)

// This file names the known bug of a saved run.

// nameKnownBug opens a replay with the known bug and its fix, if there is one. The result then uses the same name.
func (r *Replay) nameKnownBug(k *results.KnownBug) {
	r.known = k
	if k != nil {
		fmt.Fprintln(r.Out, strings.TrimSpace("The saved run shows the known bug "+k.Label()+". "+k.Remedy))
	}
}

// knownBug returns the known bug behind the failure of a saved run, or nil. The replay itself reports a damaged run.
func (s *Saved) knownBug() *results.KnownBug {
	if s.Manifest.IsOfHammer() {
		was, err := s.judge()
		if err != nil {
			return nil
		}
		return was.KnownBug(cmp.Or(s.Manifest.Incident, new(results.Incident)).Kind)
	}
	lock := s.original.Lock
	was, err := s.verdict()
	if err != nil || lock.Command != nil { // several bugs of a library can have the same finding
		return nil
	}
	if f := was.Failure(); f != nil && f.LibraryFault() {
		return knownbug.Find(knownbug.Sighting{Lock: lock, Finding: f.BugName()})
	}
	return nil
}
