package tally

import (
	"reflect"
	"testing"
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
