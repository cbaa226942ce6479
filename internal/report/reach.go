package report

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/program"
)

// This file says how far an answer reaches: on which servers a lock ran, and with which tests.

// Library names the library of a run, its version and its form. It returns "" for another lock.
func (t *RunSummary) Library() string {
	return scenario.Lock{Command: t.options().Lock.Command}.Title()
}

// topology names the lock servers of a run, such as "five nodes". It returns "" if they are unknown.
func (t *RunSummary) topology() string {
	o := t.options()
	sys, err := locks.Find(o.Lock.System)
	switch {
	case o.Lock.Nodes != nil:
		return layoutWords(fmt.Sprint(o.Lock.Nodes))
	case err != nil:
		return ""
	case sys.Service != "":
		return sys.Service
	case sys.Sharded:
		return layoutWords(string(scenario.LayoutCluster))
	case sys.OneAddress:
		return layoutWords(string(scenario.LayoutManaged))
	case sys.Sentinels > 0:
		return layoutWords(string(scenario.LayoutSentinel))
	}
	return layoutWords(strconv.Itoa(sys.Nodes))
}

func layoutWords(layout string) string {
	if words, ok := map[string]string{"1": "one node", "3": "three nodes", "4": "four nodes", "5": "five nodes", "6": "six nodes", "7": "seven nodes", string(scenario.LayoutSentinel): "Sentinel", string(scenario.LayoutCluster): "Redis Cluster", string(scenario.LayoutManaged): "one address"}[layout]; ok {
		return words
	}
	return layout
}

// noteReach sets the topology and the basis of an answer.
func (a *Answer) noteReach(rows []Row) {
	var all, unused, caveats []string
	judged := false
	for _, t := range runsOf(rows) {
		if v := t.Verdict; v != nil && v.Counts.Grants > 0 {
			if !judged {
				unused, caveats, judged = slices.Clone(v.Unused), v.Caveats, true
			}
			unused = slices.DeleteFunc(unused, func(name string) bool { return !slices.Contains(v.Unused, name) })
			a.Basis = cmp.Or(a.Basis, v.Basis)
		}
		a.library = cmp.Or(a.library, t.Library())
		a.About = cmp.Or(a.library, a.About)
		if t.Lock != "" || t.System == locks.External { // the name of a built-in lock tells its topology
			all = appendNew(all, t.topology())
		}
	}
	a.Topology = strings.Join(all, " and ")
	if len(unused) > 0 {
		a.Basis = strings.Join(appendNew(nil, a.Basis, "declared by the adapter, but not tested: "+strings.Join(unused, ", ")), "; ")
	}
	for _, caveat := range caveats {
		a.Basis = strings.Join(appendNew(nil, a.Basis, clean.Line(caveat, maxWords)), "; ")
	}
}

// on returns the topology as the end of a sentence, or "".
func (a *Answer) on() string {
	if a.Topology == "" {
		return ""
	}
	return " on " + a.Topology
}

// runsOf yields each run of some rows with its cell.
func runsOf(rows []Row) func(func(*Cell, *RunSummary) bool) {
	return func(yield func(*Cell, *RunSummary) bool) {
		for _, r := range rows {
			for _, c := range r.Cells {
				for i := 0; c != nil && i < len(c.Runs); i++ {
					if !yield(c, c.Runs[i]) {
						return
					}
				}
			}
		}
	}
}

// appendNew appends the words that are not empty and not in the list yet.
func appendNew(list []string, words ...string) []string {
	for _, w := range words {
		if w != "" && !slices.Contains(list, w) {
			list = append(list, w)
		}
	}
	return list
}

// arrange marks the answers that leave the first screen, and those that must not be ranked.
func arrange(all []*Answer) {
	tested := slices.DeleteFunc(slices.Clone(all), func(a *Answer) bool { return a.Tone() == "" && len(a.Tried) > 0 && a.Compared == "" })
	unlike := slices.ContainsFunc(tested, func(a *Answer) bool { return a.Compared == "" && !slices.Equal(a.tests(), tested[0].tests()) })
	for _, a := range all {
		a.Untested, a.unlike = len(tested) > 0 && !slices.Contains(tested, a), unlike
	}
}

// tests returns the names of the scenarios without the lock, sorted.
func (a *Answer) tests() []string {
	var names []string
	for _, q := range a.Questions {
		names = append(names, path.Base(q.Scenario))
	}
	slices.Sort(names)
	return names
}

// firstScreen returns the answers that a summary shows.
func firstScreen(all []*Answer) []*Answer {
	return slices.DeleteFunc(slices.Clone(all), func(a *Answer) bool { return a.Untested })
}

// NoRanking warns that the locks got different tests. It returns "" if they got the same.
func NoRanking(all []*Answer) string {
	if len(all) == 0 || !all[0].unlike {
		return ""
	}
	return "Each lock got different tests, so this is not a ranking. " + program.Name() + " versus gives them the same faults."
}
