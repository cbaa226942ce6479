package facts

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
)

// SmallSide returns the side of a split that has fewer hosts. If both have as many, it takes the one with fewer servers,
// unless that has none.
func (f *Fault) SmallSide(r *Run) []string {
	lost := map[string][]string{}
	for _, link := range f.Targets {
		host, server, _ := strings.Cut(link, ">")
		lost[host] = append(lost[host], server)
	}
	sides := map[string][]string{}
	for _, host := range slices.Sorted(maps.Keys(r.Hosts)) {
		servers := strings.Join(lost[host], " ")
		sides[servers] = append(sides[servers], host)
	}
	if len(sides) < 2 {
		return nil
	}
	cuts := func(side []string) int { return cmp.Or(len(lost[side[0]]), math.MaxInt) }
	return slices.MinFunc(slices.Collect(maps.Values(sides)), func(a, b []string) int {
		return cmp.Or(len(a)-len(b), cmp.Compare(cuts(b), cuts(a)), cmp.Compare(a[0], b[0]))
	})
}
