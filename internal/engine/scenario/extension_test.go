package scenario_test

import (
	"os"
	"path/filepath"
	"testing"

	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
)

func TestExtensionInUpperCase(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"mine.YAML": "lock: {system: single, ttl: 1s}\nhosts: 2\nworkload: {rounds: 1}\nguards: [none]\nexpect: {none: {outcome: safe}}\n",
		"all.Yml":   "suite: all\nscenarios: [mine.YAML]\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	suite, err := scenario.FindSuite(filepath.Join(dir, "all.Yml"), scenarios.Files)
	if suite == nil {
		t.Fatal("no suite", err)
	}
	if sel, err := suite.Select(scenario.NewCatalogue(scenarios.Files)); err != nil || sel.Scenarios[0].Name != "mine" {
		t.Error(sel, err)
	}
}
