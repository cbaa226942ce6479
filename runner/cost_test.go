package runner

import (
	"testing"

	"lockchaos/cluster/local"
	"lockchaos/internal/testtier"
	"lockchaos/scenario"
	"lockchaos/scenarios"
)

// Without a lock, both hosts read the order and at least one of them charges it. So each host needs
// 1.5 to 2 requests for a job.
func TestPrice(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	m, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	found, err := scenario.NewCatalogue(scenarios.Files).Find("single/payment")
	if err != nil {
		t.Fatal(err)
	}
	s := found[0].WithoutFaults()
	price := func(guard string, free bool) Cost {
		c, err := Run{Name: "cost", World: scenario.Local, Scenario: s, Guard: guard, Logs: t.TempDir()}.Price(t.Context(), WorldOf(m.Up), 20, free)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	lock, atomic := price("none", false), price("atomic", true)
	if atomic.Requests < 1.5 || atomic.Requests > 2 || lock.Requests < atomic.Requests+2 { // the lock adds an acquire and a release
		t.Errorf("with a lock: %+v; without: %+v", lock, atomic)
	}
	if lock.Median <= 0 || lock.P99 < lock.Median {
		t.Errorf("with a lock: %+v", lock)
	}
}
