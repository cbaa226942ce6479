package runner

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestRunsThatStartTogetherBeginTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l lineup
		var all sync.WaitGroup
		zero, began := time.Now(), make([]time.Duration, 3)
		for i, run := range []struct{ queued, starts time.Duration }{{0, 2}, {1, 4}, {9, 1}} {
			all.Go(func() {
				time.Sleep(run.queued)
				done := l.join()
				defer done()
				time.Sleep(run.starts)
				done()
				began[i] = time.Since(zero)
			})
		}
		all.Wait()
		if want := []time.Duration{5, 5, 10}; !slices.Equal(began, want) {
			t.Errorf("they began at %v, want %v", began, want)
		}
	})
}
