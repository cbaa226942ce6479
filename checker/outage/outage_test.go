package outage

import (
	"fmt"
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

const (
	hang  = "2000 fault f1 pause-node start n1\n8000 fault f1 pause-node heal n1\n8000 fault f1 pause-node healed n1"
	later = "12000 fault f2 pause-node start n1\n13000 fault f2 pause-node heal n1\n13000 fault f2 pause-node healed n1"
)

// Two workers meet a fault from 2 s to 8 s.
func TestTheOutageIsTheMeanOfTheWorkers(t *testing.T) {
	during := func() *story { return healthy().with(hang) }
	for name, c := range map[string]struct {
		story  *story
		lost   time.Duration
		isDown bool
	}{
		"nothing":                    {during().jobs(2000, 9000, 1, "w1", "w2"), 0, false},
		"all rest":                   {during().jobs(8000, 9000, 1, "w1", "w2"), 0, false},
		"errors until the repair":    {during().tries(2000, 8000, "w1", "failed").tries(2000, 8000, "w2", "failed").jobs(8000, 9000, 1, "w1", "w2"), 5000 * ms, true},
		"the work comes back":        {during().tries(2000, 5000, "w1", "refused").tries(2000, 5000, "w2", "refused").jobs(5000, 9000, 1, "w1", "w2"), 2000 * ms, false},
		"one worker rests at first":  {during().tries(2000, 8000, "w1", "failed").tries(6000, 8000, "w2", "failed").jobs(8000, 9000, 1, "w1", "w2"), 5000 * ms, true},
		"one worker gets errors":     {during().jobs(2000, 8000, 1, "w1").tries(2000, 8000, "w2", "failed").jobs(8000, 9000, 1, "w2"), 2500 * ms, true},
		"one worker is overtaken":    {during().jobs(2000, 8000, 1, "w1").tries(2000, 8000, "w2", "refused").jobs(8000, 9000, 1, "w2"), 0, false},
		"a late worker only queues":  {during().tries(2000, 4000, "w1", "refused").jobs(4000, 9000, 1, "w1").tries(2000, 11000, "w2", "refused").jobs(11000, 12000, 1, "w2"), 1000 * ms, false},
		"a refused worker backs off": {during().tries(100, 900, "w2", "refused").jobs(2000, 9000, 1, "w1").with("6000-6900 w2 acquire refused", "6900-7700 w2 acquire refused", "7700-8500 w2 acquire refused"), 0, false},
		"an acquire hangs":           {during().jobs(2000, 9000, 1, "w1").with("2000-9000 w2 acquire failed"), 3000 * ms, true},
		"a release hangs":            {during().jobs(2100, 9000, 1, "w1").with("1990-1991 w2 acquire ok", "2000-9000 w2 release ok"), 3000 * ms, true},
		"a prompt client hangs":      {during().tries(100, 300, "w2", "refused").jobs(2000, 9000, 1, "w1").with("2000-9000 w2 acquire ok"), 3000 * ms, true},
	} {
		o := c.story.meter(t).Since(Period{From: 2000 * ms, To: facts.Forever})
		if (o.Lost-c.lost).Abs() > 50*ms || o.IsDownAt(8000*ms) != c.isDown {
			t.Errorf("%s: %s, down: %t; expected %s, %t", name, o.Lost, o.IsDownAt(8000*ms), c.lost, c.isDown)
		}
	}
}

func TestACallThatHangsBelongsToItsOwnFault(t *testing.T) {
	m := healthy().with(hang, later, "1990-1991 w2 acquire ok", "2000-21000 w2 release ok").
		jobs(2100, 12000, 1, "w1").tries(12000, 15000, "w1", "refused").jobs(15000, 22000, 1, "w1").meter(t)
	first, second := m.Since(Period{From: 2000 * ms, To: 12000 * ms}), m.Since(Period{From: 12000 * ms, To: facts.Forever})
	if (first.Lost-9000*ms).Abs() > 50*ms || (second.Lost-2000*ms).Abs() > 50*ms || second.IsDownAt(12500*ms) {
		t.Errorf("the first fault costs %s, and the second %s", first.Lost, second.Lost)
	}
}

// A client may wait inside its acquire, behind healthy holders, until the fault ends that call with an error.
func TestAWaitBeforeTheFaultDoesNotHideTheOutage(t *testing.T) {
	m := new(story).with("5000 fault f1 slow start n1\n5001 fault f1 slow proved n1", "100-20000 w2 acquire failed error=timeout").jobs(200, 21000, 1, "w1").meter(t)
	if o := m.Since(Period{From: 5000 * ms, To: facts.Forever}); !o.IsDownAt(15*time.Second) || o.Lost < 6*time.Second {
		t.Errorf("one of two workers hung for 15 s, and the outage is %s", o.Lost)
	}
}

func TestAWorkerThatReturnsDuringAnOutageDoesNotLengthenIt(t *testing.T) {
	m := healthy().with("2000 fault f1 pause-host start w2\n4000 fault f1 pause-host heal w2\n4000 fault f1 pause-host healed w2").
		tries(2000, 13000, "w1", "refused").tries(4000, 13000, "w2", "refused").jobs(13000, 14000, 1, "w1", "w2").meter(t)
	if lost := m.Since(Period{From: 2000 * ms, To: facts.Forever}).Lost; lost < 9*time.Second || lost > 11*time.Second {
		t.Errorf("the outage is %s, expected 9 s to 11 s because nobody worked for 11 s", lost)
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
