package odds

import (
	"math/rand/v2"
	"testing"
	"time"

	"lockchaos/internal/testkit/testtier"
)

// A 95 % interval contains the true value in 19 of 20 tries. The test checks this for quantiles,
// where only the calculation has an error, and for measured values. The lock is overloaded and
// there are no pauses, so the true value is the share of jobs that work longer than the TTL.
func TestCoverage(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	truth := parse(t, "lognormal,p50=40ms,p99=2s")
	const tries, share = 100, 0.05
	for name, values := range map[string]int{"quantiles": 0, "measured values": 2000} {
		held := 0
		for i := range uint64(tries) {
			r := rand.New(rand.NewPCG(i, 7))
			m := Model{Work: truth, Pause: truth, Rate: 100, Keys: 1, Workers: 8}
			if values > 0 {
				all := make([]time.Duration, values)
				for i := range all {
					all[i] = time.Duration(truth.Above(1-r.Float64()) * float64(time.Second))
				}
				var err error
				if m.Work, err = lawOf(all); err != nil {
					t.Fatal(err)
				}
			}
			d := newStudy(m, truth.Above(share), 0.5, func(Odds) {}, r).Odds(truth.Above(share), false).Double
			if d.Low <= share && share <= d.High {
				held++
			}
		}
		t.Logf("%s: %d of %d intervals hold the true value", name, held, tries)
		if held < tries*90/100 { // 19 of 20, less the random error of the count
			t.Errorf("%s: only %d of %d intervals hold the true value", name, held, tries)
		}
	}
}
