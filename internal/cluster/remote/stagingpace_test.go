package remote

import (
	"testing"
	"time"
)

// The runs of all guards, and the retries of clients, ask for their moments at the same time.
func TestTriesThatComeAtOnceKeepTheRate(t *testing.T) {
	r := newRate(10)
	last := r.reserve()
	for i := range 20 {
		at := r.reserve()
		if gap := at.Sub(last); gap < time.Second/10 {
			t.Fatalf("try %d comes %s after the one before", i+2, gap)
		}
		last = at
	}
}
