package scenario

import (
	"fmt"
	"maps"
	"slices"

	"lockchaos/faults"
	"lockchaos/internal/cluster"
)

// ControlledNodes returns the nodes whose server the run must have started, because a fault controls it.
func (s *Scenario) ControlledNodes() []string {
	var nodes []string
	_ = s.CheckOwnership(func(node string) string {
		nodes = append(nodes, node)
		return ""
	})
	return nodes
}

// CheckOwnership refuses faults that control a server which the run has not started. borrowed
// describes such a server, for example "the plain server lock1". For any other node, borrowed
// returns "". CheckOwnership calls borrowed only for the targets of such faults. The error is a
// *located.Error.
func (s *Scenario) CheckOwnership(borrowed func(node string) string) error {
	p := s.refusedFault(borrowed)
	if p == nil {
		p = s.refusedWeight(borrowed)
	}
	return locate(s.Source, s.File, p)
}

func (s *Scenario) refusedFault(borrowed func(string) string) *problem {
	for i, f := range s.Faults {
		kind, _ := faults.Of(f) // the kind exists, because the scenario was validated
		nodes := s.possibleNodes(f)
		if kind.Failovers { // the fault chooses its nodes by itself
			nodes = s.NodeNames()
		} else if kind.Database {
			nodes = []string{cluster.Resource}
		}
		if p := refused(fmt.Sprintf("faults[%d].fault", i), kind, nodes, borrowed); p != nil {
			return p
		}
	}
	return nil
}

// refusedWeight checks the faults that a hammer may draw, on any lock node.
func (s *Scenario) refusedWeight(borrowed func(string) string) *problem {
	if s.Hammer == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(s.Hammer.Weights)) {
		kind, _ := faults.Find(name)
		if s.Hammer.Weights[name] == 0 {
			continue
		}
		if p := refused("hammer.weights."+name, kind, s.NodeNames(), borrowed); p != nil {
			return p
		}
	}
	return nil
}

func refused(path string, kind faults.Kind, nodes []string, borrowed func(string) string) *problem {
	if kind.Changes == "" {
		return nil
	}
	for _, n := range nodes {
		if what := borrowed(n); what != "" {
			return wrong(path, fmt.Sprintf("%s changes the server's %s and needs an agent, but %s is %s", kind.Name, kind.Changes, n, what))
		}
	}
	return nil
}
