package runner

import (
	"math"
	"testing"

	"lockchaos/internal/cluster/local"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/testkit/testtier"
)

// A single host has no rival, so its counts are exact: it reads and charges, and a lock adds an acquire and a release.
// Of two hosts, the second one may read before or after the charge.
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
	price := func(hosts int, guard string, free bool) Cost {
		s.Hosts = hosts
		c, err := Run{Name: "cost", World: scenario.Local, Scenario: s, Guard: guard, Logs: t.TempDir()}.Price(t.Context(), WorldOf(m.Up), 20, free)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	lock, atomic := price(1, "none", false), price(1, "atomic", true)
	if atomic.Requests != 2 || math.Floor(lock.Requests) != 4 { // the first job also loads the scripts of the lock
		t.Errorf("with a lock: %+v; without: %+v", lock, atomic)
	}
	if pair := price(2, "atomic", true); pair.Requests < 1.5 || pair.Requests > 2 {
		t.Errorf("two hosts without a lock: %+v", pair)
	}
	if lock.Median <= 0 || lock.P99 < lock.Median {
		t.Errorf("with a lock: %+v", lock)
	}
}
