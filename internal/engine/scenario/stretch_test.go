package scenario_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/engine/scenario"
)

// Every time of a scenario is multiplied, and nothing else changes. The original scenario stays the
// same.
func TestStretched(t *testing.T) {
	s, err := scenario.Parse([]byte(`
lock: {system: redlock, ttl: 300ms, retry_delay: 7ms, read_timeout: 11ms, acquire_timeout: 13ms}
hosts: 2
workload: {kind: counter, rounds: 3, work: 17ms, rest: 19ms, retry: 23ms}
guards: [none]
deadline: 29s
order: [w2 acquires 2 at 31ms, w2 reads after w1 acquired 3]
faults:
  - {fault: delay, latency: 37ms, jitter: 3ms, from: at 41ms, for: 43ms, most: 47s}
  - {fault: restart-node, nodes: [n1], from: after w1 wrote, down: 53ms}
  - {fault: clock-jump, nodes: [n2], from: at 59ms, by: -61ms}
expect: {none: {outcome: safe}}
`), "x.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := func(s *scenario.Scenario) string {
		b, err := s.JSON()
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	before := text(s)
	times := 0
	want := regexp.MustCompile(`-?\b[0-9.]+(ms|s)\b`).ReplaceAllStringFunc(before, func(x string) string {
		d, err := time.ParseDuration(x)
		if err != nil {
			t.Fatal(err)
		}
		times++
		return (3 * d).String()
	})
	if got := text(s.Stretched(3)); got != want || times < 17 {
		t.Errorf("%d times\ngot  %s\nwant %s", times, got, want)
	}
	if text(s) != before || text(s.Stretched(1)) != before {
		t.Error("the scenario itself has changed")
	}
	if !strings.Contains(before, "w2 acquires 2 at 31ms") {
		t.Errorf("no order in %s", before)
	}
}
