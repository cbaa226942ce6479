package resultstore

import (
	"slices"
	"testing"

	"lockchaos/internal/engine/results"
)

func TestAnOldHammerGetsTheNewNames(t *testing.T) {
	call := []string{"hammer", "--lock=lockhost/host none", "--locks=single,python3 a.py --mode x,python3 a.py --mode y"}
	want := []string{"single", "a-mode", "a-mode-2", "host"}
	for _, locks := range [][]string{{"single", "a-mode-x", "a-mode-y", "none"}, slices.Clone(want)} {
		r := &results.Result{Kind: results.KindHammer, Call: call, Locks: locks}
		for _, l := range locks {
			r.Subject += l + ", "
			r.Checks = append(r.Checks, results.Check{Name: l + ", guard none"})
		}
		renameLocks(r)
		if !slices.Equal(r.Locks, want) || r.Checks[2].Name != "a-mode-2, guard none" || r.Checks[3].Name != "host, guard none" {
			t.Errorf("got %q and %v", r.Locks, r.Checks)
		}
	}
}

func TestSearchesArePairedByTheirValues(t *testing.T) {
	search := func(name, value string) *results.Result {
		return &results.Result{Kind: results.KindExplore, Name: name, Call: []string{"explore", "--lock=python3 a.py " + value}}
	}
	for _, old := range [][]*results.Result{{search("a-x", "x"), search("a-y", "y")}, {search("a-2", "x"), search("a", "y")}} {
		if got := PartLike(&results.Result{Parts: old}, search("a-2", "y")); got != old[1] {
			t.Errorf("got %+v", got)
		}
	}
}
