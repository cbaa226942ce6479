package cli

import (
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
)

func TestListNamesEachLockInOneScreen(t *testing.T) {
	t.Parallel()
	const rows, columns = 40, 120
	c := command(t, "list")
	c.expect(t, results.ExitExpected, "redisson@", "list locks|libraries|")
	lines := strings.Split(c.out.String(), "\n")
	if len(lines) > rows {
		t.Errorf("%d lines, expected at most %d", len(lines), rows)
	}
	for _, line := range lines {
		if len(line) > columns && !strings.Contains(line, c.cmd.Path) {
			t.Errorf("more than %d columns: %s", columns, line)
		}
	}
	for _, row := range lockRows() {
		if !strings.Contains(c.out.String(), " "+row[0]) {
			t.Errorf("the lock %s is missing:\n%s", row[0], &c.out)
		}
	}
}

func TestListTakesAWord(t *testing.T) {
	t.Parallel()
	entries := map[string]string{
		"locks": "it is a plain DEL", "libraries": "kinds: watchdog, lease", "workloads": "gift-card", "guards": "fence-read",
		"faults": "pause-host", "suites": "published", "scenarios": "single/pause-after-acquire",
	}
	for _, name := range listNames {
		if entries[name] == "" {
			t.Errorf("no entry of the list %s is checked", name)
		}
		command(t, "list", name).expect(t, results.ExitExpected, entries[name])
	}
	command(t, "list", "fautls").expect(t, results.ExitUsage, `unknown list "fautls"`, "faults")
	command(t, "list", "locks", "faults").expect(t, results.ExitUsage, "at most 1")
}
