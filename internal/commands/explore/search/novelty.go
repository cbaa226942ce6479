package search

import (
	"cmp"
	"slices"

	"lockchaos/internal/commands/explore/stepping"
)

// encounter is a fault with what it meets. An empty field stands for any value.
type encounter struct {
	kind                 stepping.Kind
	nodes                int
	command, call, state string
}

// encounters returns what a deviation meets, and then the parts of that, from the coarsest on.
func (b branch) encounters(d stepping.Deviation) []encounter {
	var scene stepping.Scene
	if i := slices.IndexFunc(b.scenes, func(s stepping.Scene) bool { return s.Point == d.Point }); i >= 0 {
		scene = b.scenes[i]
	}
	return []encounter{
		{d.Kind, d.Nodes.Len(), d.At, scene.Call, scene.State},
		{kind: d.Kind, call: scene.Call},
		{kind: d.Kind, command: d.At},
	}
}

// byNovelty splits the branches into single deviations, and sorts them. It always picks the deviation whose encounters
// it has picked least often. The result does not depend on the order of the branches.
func byNovelty(branches []branch) []branch {
	type candidate struct {
		branch
		counts []*int // how often each of its encounters is already planned
	}
	var left []candidate
	counts := map[encounter]*int{}
	for _, b := range slices.SortedFunc(slices.Values(branches), compareSituations) {
		for i, d := range b.next {
			c := candidate{branch: branch{from: b.from, next: b.next[i : i+1], inherited: b.inherited}}
			for _, e := range b.encounters(d) {
				counts[e] = cmp.Or(counts[e], new(int))
				c.counts = append(c.counts, counts[e])
			}
			left = append(left, c)
		}
	}
	ordered := make([]branch, 0, len(left))
	for len(left) > 0 {
		best := 0
		for i := range left {
			if slices.CompareFunc(left[i].counts, left[best].counts, func(a, b *int) int { return *a - *b }) < 0 {
				best = i
			}
		}
		for _, count := range left[best].counts {
			*count++
		}
		ordered = append(ordered, left[best].branch)
		left = slices.Delete(left, best, best+1)
	}
	return ordered
}

// compareSituations orders the plain situation first, because its schedules are short.
func compareSituations(a, b branch) int {
	return cmp.Or(lastIf(a.from.Situation != stepping.Contention, b.from.Situation != stepping.Contention), cmp.Compare(a.from.Situation, b.from.Situation))
}
