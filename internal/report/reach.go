package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
)

// This file says how far an answer reaches: on which servers a lock ran, and with which tests.

// Library names the library of a run, its version and its form. It returns "" for another lock.
func (t *RunSummary) Library() string {
	return scenario.Lock{Command: t.Options().Lock.Command}.Title()
}

// layout returns the lock servers of a run as a value of --nodes. It returns "" if they are unknown.
func (t *RunSummary) layout() string {
	o := t.Options()
	sys, err := locks.Find(o.Lock.System)
	switch {
	case o.Lock.Nodes != nil:
		return fmt.Sprint(o.Lock.Nodes)
	case err != nil:
		return ""
	case sys.Service != "":
		return sys.Service
	case sys.Sharded:
		return string(scenario.LayoutCluster)
	case sys.OneAddress:
		return string(scenario.LayoutManaged)
	case sys.Sentinels > 0:
		return string(scenario.LayoutSentinel)
	}
	return strconv.Itoa(sys.Nodes)
}

// topology names the lock servers of a run, such as "five nodes". It returns "" if they are unknown.
func (t *RunSummary) topology() string { return layoutWords(t.layout()) }

func layoutWords(layout string) string {
	if words, ok := map[string]string{"1": "one node", "3": "three nodes", "4": "four nodes", "5": "five nodes", "6": "six nodes", "7": "seven nodes", string(scenario.LayoutSentinel): "Sentinel", string(scenario.LayoutCluster): "Redis Cluster", string(scenario.LayoutManaged): "one address"}[layout]; ok {
		return words
	}
	return layout
}

// reach returns the library of some runs, their topology, and the basis of their verdicts with the abilities that
// none of them used.
func reach(runs []*RunSummary) (library, topology, basis string) {
	var topologies, unused, caveats []string
	judged := false
	for _, t := range runs {
		if v := t.Verdict; v != nil && v.Counts.Grants > 0 {
			if !judged {
				unused, caveats, judged = slices.Clone(v.Unused), v.Caveats, true
			}
			unused = slices.DeleteFunc(unused, func(name string) bool { return !slices.Contains(v.Unused, name) })
			basis = cmp.Or(basis, v.Basis)
		}
		library = cmp.Or(library, t.Library())
		if t.Lock != "" || t.System == locks.External { // the name of a built-in lock tells its topology
			topologies = lists.AppendNew(topologies, t.topology())
		}
	}
	parts := lists.AppendNew(nil, basis)
	if len(unused) > 0 {
		parts = append(parts, "declared by the adapter, but not tested: "+strings.Join(unused, ", "))
	}
	return library, strings.Join(topologies, " and "), strings.Join(lists.AppendNew(parts, caveats...), "; ")
}
