package stalltest

import (
	"fmt"
	"math"
	"os"
	"runtime"
	"time"

	"lockchaos/internal/history/tolerance"
)

// Lease returns a lease that a correct holder does not outlive at the present load. It is a whole multiple
// of quiet, the lease for an idle machine. Derive the other times of the test from it.
//
// A lease that the test never waits out needs no measurement: give it a minute.
func Lease(quiet time.Duration) time.Duration {
	return leaseFor(quiet, waitInInterval(), loadPerCore())
}

// leaseFor needs the load, too: one interval can fall into a short lull, and the scheduler favours a
// process that mostly sleeps.
func leaseFor(quiet, waited time.Duration, load float64) time.Duration {
	forWaits := float64(tolerance.LeasePerWait*waited) / float64(quiet)
	factor := math.Ceil(max(1, forWaits, load))
	return quiet * time.Duration(min(factor, tolerance.MaxStretch))
}

// loadPerCore returns the runnable threads for each core in the last minute, or 0 if the system does not tell.
func loadPerCore() float64 {
	var load float64
	text, _ := os.ReadFile("/proc/loadavg")
	_, _ = fmt.Sscan(string(text), &load)
	return load / float64(runtime.NumCPU())
}
