package app

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

// After three quiet runs, a key with a new random id belongs to the lock, and a mark with that id does not.
func TestRandomIDs(t *testing.T) {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		key := func(format string) string {
			id := make([]byte, 14)
			for i := range id {
				id[i] = letters[r.IntN(len(letters))]
			}
			return fmt.Sprintf(format, id)
		}
		for lock, mark := range map[string]string{"lock:cus_%s": "sent:cus_%s", ":1:order:%s:lock": ":1:order:%s:sent", "job-%s-lock": "job-%s-done"} {
			var trials []*Trial
			for range 3 {
				trial := newTrial(nil)
				trial.Holds = []*Hold{{Key: key(lock), End: Released}, {Key: key(mark), End: Unended}}
				trials = append(trials, trial)
			}
			if known := learn(trials); len(known.Locks) != 1 || known.kindOf(key(lock)) == nil || known.kindOf(key(mark)) != nil {
				t.Fatalf("seed %d, %s: the patterns are %q", seed, lock, known.random)
			}
		}
	}
}

// Two ids may begin or end with the same sign by chance.
func TestCommonPatternLeavesSignsToTheID(t *testing.T) {
	for _, keys := range [][2]string{{"job-abc--lock", "job-xyz--lock"}, {"job-_abc-lock", "job-_xyz-lock"}} {
		if got := commonPattern(keys[0], keys[1]); got != "job-*-lock" {
			t.Errorf("%q: %s, want job-*-lock", keys, got)
		}
	}
}
