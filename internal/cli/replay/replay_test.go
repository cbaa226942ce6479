package replay

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/engine/results"
)

func TestFirstDifference(t *testing.T) {
	for name, c := range map[string]struct {
		was, now string
		line     int
		x, y     string
	}{
		"none":                {"a\nb\n", "a\nb\n", 0, "", ""},
		"another line":        {"a\nb\nc\n", "a\nB\nc\n", 2, "b", "B"},
		"one line more":       {"a\nb\n", "a\n", 2, "b", "(no more lines)"},
		"one line less":       {"a\n", "a\nb\n", 2, "(no more lines)", "b"},
		"no last line end":    {"a\nb", "a\nb\n", 2, "b (without a line end)", "b"},
		"a line end more":     {"a\nb\n\n", "a\nb\n", 3, "(an empty line)", "(no more lines)"},
		"an empty one amid":   {"a\n\nb\n", "a\nb\n", 2, "(an empty line)", "b"},
		"a carriage return":   {"a\r\nb\n", "a\nb\n", 1, `"a\r"`, "a"},
		"what cannot be seen": {"a\x01\n", "a\x02\n", 1, `"a\x01"`, `"a\x02"`},
		"nothing there":       {"", "a\n", 1, "(no more lines)", "a"},
	} {
		line, x, y := firstDifference([]byte(c.was), []byte(c.now))
		if line != c.line || x != c.x || y != c.y {
			t.Errorf("%s: line %d, %s, %s", name, line, x, y)
		}
	}
	var out bytes.Buffer
	s := &Saved{}
	s.Manifest.Machine.Commit = "of another time"
	if err := s.compareBytes(&out, []byte("a"), []byte("b")); exit.Finish(err) != results.ExitHarness || !strings.Contains(err.Error(), "it was saved with commit of another time, now ") {
		t.Errorf("it ends with %v", err)
	}
}

func TestScheduleFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "a.schedule.json")
	for text, want := range map[string]string{
		`{"options": {"subject": {}}, "search": {"finding": "orphan"}}`: "",
		`{"search": {"finding": "orphan"}}`:                             "a.schedule.json is no schedule",
		"{\n,":                                                          "(line 2)",
	} {
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		run, err := ScheduleFile(file)
		good := want == "" && err == nil && run.Manifest.Search.Finding == "orphan"
		refused := want != "" && err != nil && strings.Contains(err.Error(), want)
		if !good && !refused {
			t.Errorf("%s: %v", text, err)
		}
	}
}
