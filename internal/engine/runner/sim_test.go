package runner

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/checker/timeline"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/storytest"
	"lockchaos/internal/testkit/testtier"
)

func catalogue(t *testing.T, world string) []*scenario.Scenario {
	t.Helper()
	all, err := scenario.NewCatalogue(scenarios.Files).Find("*/*")
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(all, func(s *scenario.Scenario) bool { return !s.RunsOn(world) })
}

// simulate runs one seed in a bubble and returns the history as written.
func simulate(t *testing.T, s *scenario.Scenario, guard string, seed int64) (*history.History, []byte) {
	t.Helper()
	s, err := s.Drawn(seed)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	h := &history.History{}
	vtime.Bubble(t, func() {
		err = Run{Name: s.Name, World: scenario.Simulation, Scenario: s, Guard: guard, Seed: seed, Keep: h}.
			Do(context.Background(), Simulated, &out)
	})
	if err != nil {
		t.Fatalf("%s guard %s seed %d: %v", s.Name, guard, seed, err)
	}
	return h, out.Bytes()
}

// The records of the servers confirm each grant, with every lock system of the catalogue. So the
// timeline of a run shows which host held the lock at each node.
func TestGrantsAreRecorded(t *testing.T) {
	testtier.In(t, testtier.Long)
	for _, s := range catalogue(t, scenario.Simulation) {
		h, _ := simulate(t, s, s.Guards[0], 1)
		v, tl, err := timeline.Examine(h)
		if err != nil {
			t.Fatalf("%s: %v", s.Name, err)
		}
		if slices.ContainsFunc(v.Findings, func(f checker.Finding) bool { return f.ID == checker.NoGrant }) {
			t.Errorf("%s: a grant that no server gave: %v", s.Name, v.Findings)
		}
		if len(tl.Nodes) == 0 || len(tl.Keys) == 0 {
			t.Errorf("%s: the nodes %v, %d keys", s.Name, tl.Nodes, len(tl.Keys))
		}
		t.Run(s.Name, func(t *testing.T) { storytest.Check(t, h, tl) })
	}
}

// The same seed gives the same history, byte for byte: with one thread, with two, on busy
// processors, and with the thin client of sweeps.
func TestDeterminism(t *testing.T) {
	busy, stop := context.WithCancel(t.Context())
	defer stop()
	before := runtime.GOMAXPROCS(0)
	defer runtime.GOMAXPROCS(before)
	step := testtier.Size(testtier.Long, 10, 1)
	for i, s := range catalogue(t, scenario.Simulation) {
		if i%step != 0 {
			continue
		}
		seed, guard := int64(i+1), s.Guards[i%len(s.Guards)]
		runtime.GOMAXPROCS(1)
		_, want := simulate(t, s, guard, seed)
		runtime.GOMAXPROCS(2)
		_, got := simulate(t, s, guard, seed)
		if !bytes.Equal(want, got) {
			t.Fatalf("%s guard %s seed %d: the histories differ from line %d on", s.Name, guard, seed, firstLine(want, got))
		}
		thin := runSeed(func(f func()) { vtime.Bubble(t, f) }, Simulated, s, guard, seed, nil)
		if thin.Hash != fmt.Sprintf("%x", sha256.Sum256(want)) {
			t.Errorf("%s guard %s seed %d: the thin client gives another history than go-redis", s.Name, guard, seed)
		}
	}
	for range 2 {
		go func() {
			for busy.Err() == nil {
				runtime.Gosched()
			}
		}()
	}
	s := catalogue(t, scenario.Simulation)[0]
	_, want := simulate(t, s, s.Guards[0], 1)
	_, got := simulate(t, s, s.Guards[0], 1)
	if !bytes.Equal(want, got) {
		t.Errorf("%s: under load the histories differ from line %d on", s.Name, firstLine(want, got))
	}
}

func firstLine(a, b []byte) int {
	x, y := bytes.Split(a, []byte("\n")), bytes.Split(b, []byte("\n"))
	for i := range min(len(x), len(y)) {
		if !bytes.Equal(x[i], y[i]) {
			return i + 1
		}
	}
	return min(len(x), len(y))
}

// The history in Run.Keep equals the written history.
func TestKeep(t *testing.T) {
	s := catalogue(t, scenario.Simulation)[0]
	h, written := simulate(t, s, s.Guards[0], 1)
	read, err := history.ReadAll(bytes.NewReader(written), "written")
	if err != nil {
		t.Fatal(err)
	}
	if len(read.Events) != len(h.Events) || read.Header != h.Header || !h.Complete {
		t.Errorf("%d events kept and %d written, headers %+v and %+v", len(h.Events), len(read.Events), h.Header, read.Header)
	}
	for i := range h.Events {
		if h.Events[i].Seq != read.Events[i].Seq || h.Events[i].T != read.Events[i].T || h.Events[i].Kind != read.Events[i].Kind {
			t.Fatalf("event %d: kept %+v, written %+v", i, h.Events[i], read.Events[i])
		}
	}
}

// After two devices have died, a third device can stream only if the slots of the dead devices have
// a time limit.
func TestSlotsOfTheDead(t *testing.T) {
	all, err := scenario.NewCatalogue(scenarios.Files).Find("single/streams-crash")
	if err != nil {
		t.Fatal(err)
	}
	for guard, want := range map[string]bool{"atomic": false, "slots": true} {
		h, _ := simulate(t, all[0], guard, 1)
		streamed := slices.ContainsFunc(h.Events, func(e history.Event) bool {
			return e.Do == history.Write && e.Host == "w3" && e.Result == history.OK
		})
		if streamed != want {
			t.Errorf("%s: w3 could stream: %t", guard, streamed)
		}
	}
}

// The catalogue has the same results in the simulation and on real servers: the expected outcome, and
// the same kinds of deciding findings. Findings that a scenario lists under "may" can differ. Each
// scenario runs with its first guard. To save time, each other guard runs only once for each workload.
func TestWorldsAgree(t *testing.T) {
	testtier.In(t, testtier.Long)
	testtier.Needs(t, testtier.Redis)
	m, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { m.Close() })
	slots := make(chan struct{}, 3*runtime.NumCPU()) // more runs than processors, because a run mostly waits
	busy := measure(t.Context())
	seen := map[string]bool{}
	t.Run("catalogue", func(t *testing.T) {
		for _, s := range catalogue(t, scenario.Local) {
			if !s.RunsOn(scenario.Simulation) || s.Hammer != nil {
				continue
			}
			for i, g := range s.Guards {
				if pair := s.Workload.Kind + " " + g; i == 0 || !seen[pair] {
					seen[pair] = true
				} else {
					continue
				}
				h, _ := simulate(t, s, g, 1)
				t.Run(s.Name+"/"+g, func(t *testing.T) {
					t.Parallel()
					slots <- struct{}{}
					defer func() { <-slots }()
					compare(t, s, g, verdict(t, s, g, h), onServers(t, m, busy, s, g))
				})
			}
		}
	})
}

// onServers runs a scenario on real servers, and repeats the run if the machine disturbed it.
func onServers(t *testing.T, m *local.Machine, busy *gauge, s *scenario.Scenario, guard string) *checker.Verdict {
	for try := 1; ; try++ {
		h := &history.History{}
		r := Run{Name: s.Name, World: scenario.Local, Scenario: s.Stretched(busy.stretch(s, try)), Guard: guard, Seed: 1, Logs: t.TempDir(), Keep: h}
		if err := r.Do(t.Context(), WorldOf(m.Up), io.Discard); err != nil {
			t.Fatal(err)
		}
		v, differences := judged(t, s, guard, h)
		if try < maxTries && v.Disturbed != "" {
			t.Logf("%s, guard %s: done again: %s", s.Name, guard, v.Disturbed)
			continue
		}
		for _, d := range differences {
			t.Errorf("on %s: %s (%s)", h.Header.World, d.Text, strings.Join(v.Reasons, "; "))
		}
		if len(differences) > 0 { // log the events now, because a second run may show no difference
			t.Logf("%s", trace(h))
		}
		return v
	}
}

// trace returns the events that concern the lock and the faults, one on each line.
func trace(h *history.History) []byte {
	var b []byte
	for _, e := range h.Events {
		if e.Kind == history.Record || e.Kind == history.Fault || e.Kind == history.Master || e.Do == history.Acquire || e.Do == history.Release {
			line, _ := json.Marshal(e)
			b = append(append(b, line...), '\n')
		}
	}
	return b
}

func verdict(t *testing.T, s *scenario.Scenario, guard string, h *history.History) *checker.Verdict {
	t.Helper()
	v, differences := judged(t, s, guard, h)
	for _, d := range differences {
		t.Errorf("on %s: %s", h.Header.World, d.Text)
	}
	return v
}

func judged(t *testing.T, s *scenario.Scenario, guard string, h *history.History) (*checker.Verdict, []scenario.Difference) {
	t.Helper()
	v, err := checker.Judge(h)
	if err != nil {
		t.Fatal(err)
	}
	return v, s.Expected(guard, false).Compare(v)
}

func compare(t *testing.T, s *scenario.Scenario, guard string, a, b *checker.Verdict) {
	t.Helper()
	open := s.Expect[guard].May
	kinds := func(v *checker.Verdict) string {
		var all []string
		for _, f := range v.Findings {
			if checker.Safety(f.ID) && !f.Contained && !slices.Contains(open, f.ID) && !slices.Contains(all, f.ID) {
				all = append(all, f.ID)
			}
		}
		slices.Sort(all)
		return strings.Join(all, " ")
	}
	if a.Outcome != b.Outcome || kinds(a) != kinds(b) {
		t.Errorf("simulated: %s [%s]; on real servers: %s [%s]", a.Outcome, kinds(a), b.Outcome, kinds(b))
	}
}
