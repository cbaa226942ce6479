package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"lockchaos/internal/testtier"
)

// transcript matches an example of odds or of a simulated run: the call, and its output. These need no server.
var transcript = regexp.MustCompile("(?m)^\\$ \\./chaos (odds .*|run .*--on sim.*)\n([^`]*)^```")

// Each example of the manual still prints the lines that stand below it, in that order.
func TestTranscripts(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	t.Parallel()
	pages, _ := filepath.Glob("../../docs/*.md") // the pattern is valid
	found := 0
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range transcript.FindAllStringSubmatch(strings.ReplaceAll(string(text), "\\\n", ""), -1) {
			found++
			t.Run(filepath.Base(page), func(t *testing.T) { checkTranscript(t, m[1], m[2]) })
		}
	}
	if found == 0 {
		t.Error("the manual has no such block")
	}
}

func checkTranscript(t *testing.T, call, shown string) {
	c := command(t, strings.Fields(call)...)
	c.cmd.Dir = t.TempDir()
	c.run(t)
	rest := c.out.String()
	for line := range strings.Lines(shown) {
		if line == "…\n" {
			continue
		}
		_, after, printed := strings.Cut(rest, line)
		if !printed {
			t.Fatalf("chaos %s does not print %q there:\n%s%s", call, line, &c.out, &c.errOut)
		}
		rest = after
	}
}
