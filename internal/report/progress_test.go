package report

import (
	"bytes"
	"strings"
	"testing"

	"lockchaos/faults"
	"lockchaos/internal/engine/scenario"
)

func TestShrinking(t *testing.T) {
	with := func(n, hosts int) *scenario.Scenario {
		return &scenario.Scenario{Hosts: hosts, Faults: make([]faults.Spec, n)}
	}
	tell := func(live bool) string {
		var out bytes.Buffer
		s := NewShrinking(&out, live, 80, "lost-update", with(22, 5))
		s.Tried(10, with(22, 5)) // this writes no line, because nothing was removed
		s.Tried(12, with(11, 5))
		s.Tried(13, with(11, 5))
		s.Tried(113, with(11, 5)) // this writes a line, because there has been none for many runs
		s.Tried(114, with(11, 4))
		s.Clear()
		return out.String()
	}
	const want = "shrinking a run with 22 faults and 5 workers that shows lost-update\n" +
		"11 of 22 faults and 5 workers left after 12 runs\n" +
		"11 of 22 faults and 5 workers left after 113 runs\n" +
		"11 of 22 faults and 4 workers left after 114 runs\n"
	if got := tell(false); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	live := tell(true)
	if !strings.Contains(live, "\r\x1b[K22 of 22 faults and 5 workers left after 10 runs") || !strings.HasSuffix(live, "\r\x1b[K") || strings.Count(live, "\n") != 1 {
		t.Errorf("on a terminal: %q", live)
	}
}
