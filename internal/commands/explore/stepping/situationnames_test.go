package stepping

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"lockchaos/internal/history"
)

// A suite refuses any other name, so a missing one could never be selected there.
func TestSituationNamesHasThoseOfEachLock(t *testing.T) {
	names, rng := SituationNames(), rand.New(rand.NewPCG(1, 1))
	for range 200 {
		can := history.Abilities{Permits: rng.IntN(4)}
		for _, ability := range reflect.ValueOf(&can).Elem().Fields() {
			if ability.Kind() == reflect.Bool {
				ability.SetBool(rng.IntN(2) == 0)
			}
		}
		for _, s := range situations(can, 2) {
			if !slices.Contains(names, s.name) {
				t.Fatalf("%s is missing, which a lock with %+v has", s.name, can)
			}
		}
	}
}
