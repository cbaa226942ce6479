package outage

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/testkit/notation"
)

const ms = time.Millisecond

// story writes a history with a lease of 1 s. Its times are milliseconds.
type story struct {
	lines []string
	value int
}

// jobs lets the workers take turns. Each job takes 50 ms from its grant to its write, and its acquire takes wait.
func (s *story) jobs(from, to, wait int, workers ...string) *story {
	for i, at := 0, from; at+wait+60 <= to; i, at = i+1, at+wait+60 {
		w, got := workers[i%len(workers)], at+wait
		s.lines = append(s.lines, fmt.Sprintf("%d-%d %s acquire ok\n%d-%d %[3]s read ok v=%[6]d\n%d-%d %[3]s write ok v=%[9]d\n%d-%d %[3]s release ok",
			at, got, w, got+1, got+2, s.value, got+49, got+50, s.value+1, got+51, got+52))
		s.value++
	}
	return s
}

// tries lets a worker ask in vain, each 100 ms.
func (s *story) tries(from, to int, worker, result string) *story {
	for at := from; at < to; at += 100 {
		s.lines = append(s.lines, fmt.Sprintf("%d-%d %s acquire %s", at, at+1, worker, result))
	}
	return s
}

func (s *story) with(lines ...string) *story {
	s.lines = append(s.lines, lines...)
	return s
}

func (s *story) meter(t *testing.T) *Meter {
	t.Helper()
	r, err := facts.New(notation.Parse(t, "== story\nttl=1000\n"+strings.Join(s.lines, "\n"))[0].H)
	if err != nil {
		t.Fatal(err)
	}
	return New(r, r.Locks[0], false)
}

func healthy() *story { return new(story).jobs(0, 2000, 1, "w1", "w2") }

func TestAStandstillBeginsWhenAWorkerAsks(t *testing.T) {
	for name, c := range map[string]struct {
		story *story
		want  Period
	}{
		"all rest":                   {healthy().jobs(5000, 5100, 1, "w1"), Period{0, ms}},
		"errors after a rest":        {healthy().tries(3000, 5000, "w1", "failed").jobs(5000, 5100, 1, "w1"), Period{3000 * ms, 5001 * ms}},
		"refusals of a free lock":    {healthy().tries(3000, 5000, "w2", "refused").jobs(5000, 5100, 1, "w1"), Period{3000 * ms, 5001 * ms}},
		"one acquire hangs":          {healthy().jobs(2500, 5100, 2500, "w1"), Period{2500 * ms, 5000 * ms}},
		"the work never resumes":     {healthy().tries(4000, 6000, "w1", "failed"), Period{4000 * ms, 5100 * ms}},
		"a holder that never writes": {healthy().with("3000-3001 w1 acquire ok").jobs(4100, 5100, 1, "w2"), Period{3000 * ms, 4101 * ms}},
	} {
		if got := slices.MaxFunc(c.story.meter(t).Standstills(Period{0, 5100 * ms}), Longer); got != c.want {
			t.Errorf("%s: the longest standstill is %v, expected %v", name, got, c.want)
		}
	}
}

func TestAPacedAcquireAsksLater(t *testing.T) {
	m := healthy().jobs(2500, 5100, 2500, "w1").meter(t)
	m.Paced[m.Jobs[len(m.Jobs)-1].Grant.Call().Op] = 2 * time.Second
	if got := slices.MaxFunc(m.Standstills(Period{0, 5100 * ms}), Longer).Length(); got != 500*ms {
		t.Errorf("the longest standstill lasts %v, expected 500ms", got)
	}
}

func TestWhatALastingFaultDoesToTheWork(t *testing.T) {
	during := func() *story {
		return healthy().with("2000 fault f1 pause-node start n1", "8000 fault f1 pause-node healed n1")
	}
	for name, c := range map[string]struct {
		story *story
		want  string
	}{
		"nothing":                   {during().jobs(2000, 8000, 1, "w1", "w2"), "held"},
		"no job":                    {during().tries(2000, 8000, "w1", "failed"), "total"},
		"the work stops later":      {during().jobs(2000, 3000, 1, "w1", "w2").tries(3000, 8000, "w1", "failed"), "total"},
		"the work comes back":       {during().tries(2000, 5000, "w1", "failed").jobs(5000, 8000, 1, "w1", "w2"), "held"},
		"one worker gets errors":    {during().jobs(2000, 8000, 1, "w1").tries(2000, 8000, "w2", "failed"), "1 down"},
		"one worker is refused":     {during().jobs(2000, 8000, 1, "w1").tries(2000, 8000, "w2", "refused"), "held"},
		"one worker hangs":          {during().jobs(2000, 8000, 1, "w1").with("2000-9000 w2 acquire failed"), "1 down"},
		"each acquire takes 540 ms": {during().jobs(2000, 8000, 540, "w1", "w2"), "9× slower"},
	} {
		x, got := c.story.meter(t).During(Period{2000 * ms, 8000 * ms}), "held"
		switch {
		case x.IsTotal:
			got = "total"
		case x.Slower > 0:
			got = Slowdown(x.Slower)
		case x.WorkersDown > 0:
			got = fmt.Sprint(x.WorkersDown, " down")
		}
		if got != c.want {
			t.Errorf("%s: %s, expected %s", name, got, c.want)
		}
	}
}

func TestChanceToStarve(t *testing.T) {
	for _, c := range []struct {
		workers, starved, jobs int
		want                   float64
	}{{2, 1, 1, 1}, {2, 1, 11, 1.0 / 1024}, {4, 2, 4, 6.0 / 16}, {5, 0, 100, 1}} {
		if got := chanceToStarve(c.workers, c.starved, c.jobs); math.Abs(got-c.want) > 1e-12 {
			t.Errorf("%+v: %g", c, got)
		}
	}
}

func TestSlowdownHasTwoDigits(t *testing.T) {
	for factor, want := range map[float64]string{3.4: "3× slower", 47.6: "48× slower", 1234: "1200× slower"} {
		if got := Slowdown(factor); got != want {
			t.Errorf("%g: %s, expected %s", factor, got, want)
		}
	}
}

func TestASilentServerIsWatchedBeyondTheTimeout(t *testing.T) {
	times := Times{TTL: 8 * time.Second, Turn: time.Second, Timeout: 3 * time.Second}
	dead, deadAtMost := times.Watch(false)
	silent, silentAtMost := times.Watch(true)
	if silent != dead+times.Timeout || deadAtMost <= times.TTL || silentAtMost <= deadAtMost+times.Timeout {
		t.Errorf("a dead server: %v to %v; a silent one: %v to %v", dead, deadAtMost, silent, silentAtMost)
	}
}

// rarely has a job each two seconds.
func (s *story) rarely(from, to, wait int) *story {
	for at := from; at < to; at += 2000 {
		s.jobs(at, at+wait+60, wait, "w1")
	}
	return s
}

func TestTheCostOfAFaultForWorkersThatMostlyRest(t *testing.T) {
	fault, window := Period{10000 * ms, 20000 * ms}, Period{10000 * ms, 30000 * ms}
	for wait, want := range map[int]struct{ without, slow time.Duration }{1: {}, 200: {}, 400: {0, 10 * time.Second}, 800: {4 * time.Second, 6 * time.Second}} {
		s := new(story).rarely(0, 10000, 1).with("10000 fault f1 pause-node start n1", "20000 fault f1 pause-node healed n1")
		m := s.rarely(10100, 20000, wait).rarely(20100, 30000, 1).meter(t)
		without, goesOn := m.Without(window, window)
		if slow := m.Slow(window, fault, fault.Length()); without != want.without || slow != want.slow || goesOn {
			t.Errorf("a wait of %d ms: %s without work, %s slow, expected %v", wait, without, slow, want)
		}
	}
}
