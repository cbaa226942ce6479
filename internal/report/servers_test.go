package report

import (
	"testing"

	"lockchaos/internal/engine/results"
)

func TestServerLine(t *testing.T) {
	for version, want := range map[string]string{
		"Valkey server v=8.0.1 sha=00000000:0 malloc=jemalloc-5.3.0 bits=64":          "servers: Valkey 8.0.1",
		"valkey 9.0.0, not started by this program (a); Redis server v=7.0.15 (b, c)": "servers: Redis 7.0.15, Valkey 9.0.0",
		"": "",
	} {
		run := &RunSummary{Saved: &results.Saved{Assessment: &results.Assessment{}, Manifest: &results.Manifest{Machine: results.Machine{Redis: version}}}}
		if got := (&Digest{Runs: []*RunSummary{run, run}}).serverLine(); got != want {
			t.Errorf("%q: got %q, want %q", version, got, want)
		}
	}
}
