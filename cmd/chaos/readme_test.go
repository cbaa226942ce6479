package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"lockchaos/internal/testtier"
	"lockchaos/results"
	"lockchaos/scenario"
)

// The scenario in docs/scenarios.md works unchanged.
func TestReadmeScenario(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	b, err := os.ReadFile("../../docs/scenarios.md")
	if err != nil {
		t.Fatal(err)
	}
	_, after, _ := strings.Cut(string(b), "```yaml\n")
	text, _, ok := strings.Cut(after, "```")
	if !ok {
		t.Fatal("docs/scenarios.md has no scenario")
	}
	file := filepath.Join(t.TempDir(), "my-scenario.yaml")
	write(t, file, text)
	for _, world := range []string{scenario.Local, scenario.Simulation} {
		t.Run(world, func(t *testing.T) {
			t.Parallel()
			command(t, "run", file, "--on", world, "--results", t.TempDir()).
				expect(t, results.ExitExpected, "3 of 3 runs on "+world+" as expected")
		})
	}
}

var proof = regexp.MustCompile(`\[(Test\w+)\]\(([^)]+)\)`)

// Each link from a guarantee to a test leads to that test.
func TestGuarantees(t *testing.T) {
	t.Parallel()
	const docs = "../../docs"
	b, err := os.ReadFile(filepath.Join(docs, "guarantees.md"))
	if err != nil {
		t.Fatal(err)
	}
	named := proof.FindAllStringSubmatch(string(b), -1)
	if len(named) == 0 {
		t.Error("no test is named")
	}
	for _, m := range named {
		code, err := os.ReadFile(filepath.Join(docs, m[2]))
		if err != nil {
			t.Error(err)
		} else if !strings.Contains(string(code), "func "+m[1]+"(") {
			t.Errorf("%s has no %s", m[2], m[1])
		}
	}
}
