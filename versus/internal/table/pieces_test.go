package table

import (
	"slices"
	"testing"

	"lockchaos/results"
	"lockchaos/scenario"
)

func TestPartsAreEven(t *testing.T) {
	table, err := New(Defaults(), scenario.Local, append(DefaultLocks(), "etcd"))
	if err != nil {
		t.Fatal(err)
	}
	all := table.pieces(nil)
	for of := 1; of <= 3; of++ {
		loads, pieces := make([]int, of), 0
		for i := range loads {
			for _, p := range share(all, results.Shard{Index: i, Of: of}) {
				loads[i] += p.weight
				pieces++
			}
		}
		if pieces != len(all) || slices.Max(loads)-slices.Min(loads) > cellWeight {
			t.Errorf("%d of %d pieces, in parts of the weights %v", pieces, len(all), loads)
		}
	}
}
