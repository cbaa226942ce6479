package hammer

import (
	"fmt"
	"path/filepath"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
)

// recountUpdates uses only the workers' reads and writes, and the value at the end. A write has taken effect for
// certain if it was acknowledged, and perhaps if its reply was lost. The others have none.
func recountUpdates(h *history.History) (acknowledged, unknown, value int64) {
	for _, e := range h.Events {
		switch {
		case e.Kind == history.Final:
			value = e.Value
		case e.Do != history.Write:
		case e.Kind == history.Call:
			unknown++
		case e.Kind == history.Return && e.Result == history.OK:
			acknowledged, unknown = acknowledged+1, unknown-1
		case e.Kind == history.Return && e.Result == history.Refused:
			unknown--
		}
	}
	return acknowledged, unknown, value
}

func TestASecondCountConfirmsTheLostUpdates(t *testing.T) {
	for seed := int64(1); seed <= 3; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			o := options(0, "pause,late-write,holder-crash,restart", "single")
			o.Seed.Value, o.Guards.Value = seed, []string{"none", "version"}
			c, dir := simulated(t, o, nil)
			for _, row := range c.result.Rows {
				runs, _ := filepath.Glob(filepath.Join(dir, "single.hammer", row.Guard, "t*"))
				var acknowledged, unknown, value int64
				for _, run := range runs {
					h, err := history.Open(results.HistoryPath(run))
					if err != nil {
						t.Fatal(err)
					}
					a, u, v := recountUpdates(h)
					acknowledged, unknown, value = acknowledged+a, unknown+u, value+v
				}
				if row.Added < acknowledged || row.Added > acknowledged+unknown || row.Lost != row.Added-value {
					t.Errorf("%s lost %d of %d, but the workers had %d acknowledged and %d unknown writes, and the counter is %d",
						row.Guard, row.Lost, row.Added, acknowledged, unknown, value)
				}
				var ofIncidents int64
				for _, harm := range row.Incidents {
					ofIncidents += harm.Lost
				}
				if ofIncidents != row.Lost || (row.Lost == 0) != row.Guarded {
					t.Errorf("%s lost %d updates, and its incidents %d", row.Guard, row.Lost, ofIncidents)
				}
			}
		})
	}
}
