package faults

import (
	"slices"

	"lockchaos/internal/history"
)

// Of returns the kind of a fault. A clock fault acts either on nodes or on hosts, so its kind depends on the spec.
func Of(s Spec) (Kind, bool) {
	k, known := Find(s.Kind)
	switch {
	case k.Clock && len(s.Hosts) > 0:
		k.Hosts = true
		k.Effects = []string{history.ShiftsHostClock}
		// The other fields describe what the fault needs of a node.
		k.Nodes = false
		k.Clock = false
		k.Data = false
		k.Changes = ""
	case s.MovesAddress():
		k = behindAddress(k, s)
	case s.Suspend:
		k.Effects = append(slices.Clone(k.Effects), history.ShiftsHostClock)
		k.holds = append(slices.Clone(k.holds), clockSpeed)
	}
	return k, known
}

// unlessKilled ignores the error at the end of a fault, if another fault has killed the host.
func (a *effectOwner) unlessKilled(host, proof string, err error) (string, error) {
	if by := a.otherFault(hostKilled, host); err != nil && by != noFault {
		return "it was killed meanwhile by " + by, nil
	}
	return proof, err
}
