package checker

import (
	"slices"

	"lockchaos/workloads/workload"
)

// The values of Finding.Blame.
const (
	BlameService  = "lock service"
	BlameLibrary  = "library"
	BlameHolder   = "holder"
	BlameClient   = "holder or library" // the program may have ignored an error of its library
	BlameResource = "resource"
	BlameGuard    = "guard"
	BlameNetwork  = "network"
	BlameHarness  = "harness"
	BlameUnknown  = "unknown" // a suspicion: a correct lock can look the same
)

// LibraryFault reports whether the code under test caused the finding, and a correct lock would have
// avoided it. An overlap after the end of a lease, or after a server lost the lock, is no such fault.
func (f Finding) LibraryFault() bool {
	return !f.Excused && (f.Blame == BlameLibrary || f.Blame == BlameClient)
}

// Suspicion reports whether the finding did no lasting harm, and a correct lock may have it too.
func (f Finding) Suspicion() bool { return f.Blame == BlameUnknown && !Safety(f.ID) && f.ID != Wedge }

// LibraryFaults returns the findings for which LibraryFault is true, causes first.
func (v *Verdict) LibraryFaults() []Finding {
	return slices.DeleteFunc(slices.Clone(v.Findings), func(f Finding) bool { return !f.LibraryFault() })
}

// blame returns who is at fault for a finding if nothing more is known.
func blame(id string, f workload.Form) string {
	switch id {
	case DoubleGrant, TokenRegression, RefusedHolder, EarlyLoss:
		return BlameService
	case StaleHolder:
		return BlameHolder
	case NoGrant: // the history does not show whether the client returned an error that the program ignored
		return BlameClient
	case StaleWrite:
		return BlameResource
	case Unavailable:
		return BlameService
	case NoConclusion:
		return BlameHarness
	}
	switch {
	case !Damage(id) && !Cost(id):
		return BlameLibrary
	case f.Relies == workload.Lock, f.Relies == workload.Nothing:
		return BlameResource
	}
	return BlameGuard
}
