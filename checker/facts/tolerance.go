package facts

import (
	"time"

	"lockchaos/internal/history/tolerance"
)

// Rounding is how far two calculations of one deadline may differ, if it is kept in whole milliseconds.
const Rounding = tolerance.Rounding

// Tolerances holds the limits up to which the checker accepts a difference or a delay in one run.
type Tolerances tolerance.Limits

func (r *Run) tolerances() Tolerances {
	h := r.History.Header
	return Tolerances(tolerance.Of(tolerance.Run{
		TTL: h.TTL, Poll: time.Duration(r.Can.PollMS * float64(time.Millisecond)), Stepped: h.Stepped, Simulated: h.World == "sim", ByClaims: r.ByClaims(),
	}))
}
