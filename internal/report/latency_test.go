package report

import (
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
)

// Only runs with faults get a line with latencies.
func TestLatencies(t *testing.T) {
	const ms = time.Millisecond
	before := checker.PhaseLatency{Do: history.Acquire, Phase: checker.Before, N: 2, Median: 3400 * time.Microsecond, P99: 9 * ms, Max: 9 * ms}
	hung := assess("redlock", "hung-node", "none", 1, checker.Safe)
	hung.Verdict.Latencies = []checker.PhaseLatency{
		before,
		{Do: history.Acquire, Phase: checker.During, N: 1, Median: 1500 * ms, P99: 1500 * ms, Max: 1500 * ms},
		{Do: history.Release, Phase: checker.After, N: 1, Median: 12 * ms, P99: 12 * ms, Max: 12 * ms},
	}
	calm := assess("redlock", "baseline", "none", 1, checker.Safe)
	calm.Verdict.Latencies = []checker.PhaseLatency{before}
	if got := latencyWords(calm.Verdict) + latencyWords(nil); got != "" {
		t.Errorf("without faults: %q", got)
	}
	const want = "before → during → after the faults: acquire 3.4/9.0 → 1500/1500 → –, release – → – → 12/12"
	if got := textOf(t, verbosely, &results.Saved{Assessment: hung}); !strings.Contains(got, want) {
		t.Error(got)
	}
}
