package scenarios_test

import (
	"strings"
	"testing"

	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
)

// Each scenario of the catalogue is valid and has a description of one line. Its name is its path,
// and its folder is named after its lock system.
func TestCatalogue(t *testing.T) {
	c := scenario.NewCatalogue(scenarios.Files)
	names, err := c.Names()
	if err != nil {
		t.Fatal(err)
	}
	if len(names) < 20 {
		t.Errorf("%d scenarios are embedded: %v", len(names), names)
	}
	for _, name := range names {
		s, err := c.Get(name)
		if err != nil {
			t.Error(err)
			continue
		}
		folder, _, _ := strings.Cut(name, "/")
		if s.Lock.System != folder {
			t.Errorf("%s is about the system %s", name, s.Lock.System)
		}
		if s.About == "" || len(s.About) > 110 {
			t.Errorf("%s: about has %d characters", name, len(s.About))
		}
		if _, err := s.JSON(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
