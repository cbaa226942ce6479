package tally

import (
	"reflect"
	"testing"

	"lockchaos/checker"
)

func TestEachNumberAddsUpOverTheRounds(t *testing.T) {
	var sum Counts
	for _, n := range []int64{2, 3} {
		var round Counts
		for _, field := range reflect.ValueOf(&round).Elem().Fields() {
			if field.CanInt() {
				field.SetInt(n)
			}
		}
		sum.Add(&round)
	}
	for about, field := range reflect.ValueOf(sum).Fields() {
		if field.CanInt() && field.Int() != 5 {
			t.Errorf("%s: 2 and 3 make %d", about.Name, field.Int())
		}
	}
}

func TestALaterGoodRoundHidesNothing(t *testing.T) {
	var sum Counts
	sum.Add(&Counts{Runs: 1, Holders: checker.NotLinearizable, Data: checker.NotLinearizable, Gap: &Problem{}})
	sum.Add(Count(calmRun(t)))
	if sum.Holders != checker.NotLinearizable || sum.Data != checker.NotLinearizable || sum.Gap == nil {
		t.Errorf("the holders are %s, the data is %s, and the gap is %v", sum.Holders, sum.Data, sum.Gap)
	}
}
