package odds

import (
	"context"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// In the simulation, the real lock has as many double runs as the model predicts. Eight hosts
// compete for the lock all the time, and are paused at random. The runner does the work on behalf
// of a host, so a pause does not delay the work. The pauses are long, so that this hardly changes
// the result.
func TestRealLock(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	const runs, length, rate = 8, 40.0, 0.2 // the length of a run in seconds, and the rate of pauses of one host per second
	pause := parse(t, "exponential,mean=3s")
	for _, watchdog := range []bool{false, true} {
		doubles, jobs := 0, 0
		for seed := range uint64(runs) {
			r := rand.New(rand.NewPCG(seed, 3))
			var text strings.Builder
			fmt.Fprintf(&text, "lock: {system: single, ttl: 300ms, watchdog: %v}\nhosts: 8\ndeadline: 10m\ncontrol: none\nguards: [none]\n"+
				"workload: {kind: counter, rounds: 20, work: 100ms, retry: 5ms}\nexpect: {none: {outcome: any}}\nfaults:\n", watchdog)
			for h := range 8 {
				for at := r.ExpFloat64() / rate; at < length; at += r.ExpFloat64() / rate {
					long := pause.Above(1 - r.Float64())
					fmt.Fprintf(&text, "  - {fault: pause-host, hosts: [w%d], from: at %dus, for: %dus, most: 1m}\n", h+1, int(at*1e6), int(long*1e6)+1)
					at += long
				}
			}
			s, err := scenario.Parse([]byte(text.String()), "odds.yaml")
			if err != nil {
				t.Fatal(err)
			}
			past := &history.History{}
			vtime.Bubble(t, func() {
				err = runner.Run{Name: s.Name, World: scenario.Simulation, Scenario: s, Guard: "none", Seed: int64(seed), Keep: past}.
					Do(context.Background(), runner.Simulated, io.Discard)
			})
			if err != nil {
				t.Fatal(err)
			}
			d, n := overtaken(past, time.Duration(length*float64(time.Second)))
			doubles, jobs = doubles+d, jobs+n
		}
		m := Model{Work: parse(t, "100ms"), Pause: pause, PauseRate: rate, Rate: 1000, Keys: 1, Workers: 8}
		want := NewStudy(m, 0.3, 0.02, func(Odds) {}).Odds(0.3, watchdog).Double.Value
		got := float64(doubles) / float64(jobs)
		t.Logf("watchdog %v: %d double runs in %d jobs, %.4f; the model says %.4f", watchdog, doubles, jobs, got, want)
		if off := math.Abs(got - want); off > 3*math.Sqrt(want/float64(jobs)) {
			t.Errorf("watchdog %v: off by %.4f", watchdog, off)
		}
	}
}

// overtaken counts the grants and the double runs. In a double run, another host gets the lock
// before the holder writes. Events after the time until do not count, because no pause starts then.
func overtaken(past *history.History, until time.Duration) (doubles, grants int) {
	working := map[string]bool{}
	for _, e := range past.Events {
		switch {
		case e.T > until:
			return doubles, grants
		case e.Kind == history.Return && e.Do == history.Acquire && e.Result == history.OK:
			grants++
			doubles += len(working)
			working = map[string]bool{e.Host: true} // each holder counts once
		case e.Kind == history.Return && e.Do == history.Write:
			delete(working, e.Host)
		}
	}
	return doubles, grants
}
