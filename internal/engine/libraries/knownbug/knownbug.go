// Package knownbug finds the entry of the list of known bugs that explains a failure, for every command.
package knownbug

import (
	"cmp"
	"slices"
	"strings"

	"lockchaos/internal/engine/accept"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/libraries/bugs"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
)

// Sighting is a failure of a lock. It has either a Step or a Finding.
type Sighting struct {
	Lock scenario.Lock
	// Step is the name that explore gives to a wrong step or to its cause, such as acquire-hits-next-hold.
	Step string
	// Finding is the checker's name of a bug, such as double-grant-stale-message.
	Finding string
}

// LateRelease is the bug that each built-in lock with redsync has, unless it uses our redsync wrapper.
const LateRelease = "redsync/late-release"

// Find returns the known bug that a sighting shows, with the remedy for the version of the lock. It returns nil if there is none.
func Find(s Sighting) *results.KnownBug {
	l := s.Lock
	candidates := bugs.OfHost(l.Command, l.Topology().Nodes, bugs.Unchecked)
	for _, b := range bugs.All() {
		if b.Lock != "" && b.Lock == l.System || b.FullName() == LateRelease && l.Topology().Redsync && len(l.Command) == 0 && !l.Breaker {
			candidates = append(candidates, b)
		}
	}
	i := slices.IndexFunc(candidates, s.shows)
	if i < 0 {
		return nil
	}
	if library, _ := libraries.OfCommand(l.Command); library != nil {
		return entry(candidates[i], library.Version())
	}
	return entry(candidates[i], "")
}

// OfBuiltIn returns the entry LateRelease, as Find does for a built-in lock.
func OfBuiltIn() *results.KnownBug {
	return entry(LateReleaseEntry(), "")
}

// LateReleaseEntry returns all that the list has on LateRelease.
func LateReleaseEntry() *bugs.Bug {
	return lists.Find(bugs.All(), func(b *bugs.Bug) bool { return b.FullName() == LateRelease })
}

// entry has the remedy for a version, or else for the version on which we saw the bug.
func entry(b *bugs.Bug, version string) *results.KnownBug {
	known := &results.KnownBug{Name: b.FullName(), Summary: b.Summary, Kind: b.Kind, Condition: b.Condition, Option: b.Option}
	if len(b.References) > 0 {
		known.Address = b.References[0].URL
	}
	known.Remedy = b.Remedy(cmp.Or(version, b.Affected[0].Versions[0]))
	return known
}

func (s Sighting) shows(b *bugs.Bug) bool {
	if s.Step != "" {
		return b.HasName(s.Step)
	}
	if slices.ContainsFunc(b.Shows, func(step string) bool { return slices.Contains(accept.Findings(step), s.Finding) }) {
		return true
	}
	// Our own code around redsync may cause the finding of that entry, too.
	isOfEntry := len(s.Lock.Command) > 0 || b.Lock == s.Lock.System
	return isOfEntry && accept.Includes(strings.ReplaceAll(b.Finding, "/", "-"), s.Finding)
}
