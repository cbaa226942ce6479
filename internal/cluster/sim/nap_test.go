package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"lockchaos/internal/cluster"
)

func TestNapsChangeNothing(t *testing.T) {
	t.Parallel()
	switches := 0
	for seed := range int64(6) {
		want, n := logOfSentinels(t, seed+1, false)
		got, _ := logOfSentinels(t, seed+1, true)
		switches += n
		for i := range min(len(got), len(want)) {
			if got[i] != want[i] {
				t.Fatalf("seed %d, line %d: got %s, but with a timer for each tick %s", seed+1, i+1, got[i], want[i])
			}
		}
		if len(got) != len(want) {
			t.Fatalf("seed %d: %d lines, but with a timer for each tick %d", seed+1, len(got), len(want))
		}
	}
	if switches == 0 {
		t.Fatal("no fault has caused a failover")
	}
}

// logOfSentinels lets random faults hit a group. It logs each change of the master, and what each Sentinel has sent.
func logOfSentinels(t *testing.T, seed int64, naps bool) (log []string, switches int) {
	synctest.Test(t, func(t *testing.T) {
		spec, longest := cluster.Spec{Seed: seed, Nodes: slices.Clone(groupNodes)}, 3*time.Second
		if seed%2 == 0 {
			longest = 40 * time.Second
			for i := range spec.Nodes {
				spec.Nodes[i].StockTimers = true
			}
		}
		w := newWorld(t, spec)
		defer w.Close()
		w.OnSwitch(func(sentinel, master string) {
			log, switches = append(log, fmt.Sprint(time.Now(), " ", sentinel, " names ", master)), switches+1
		})
		for _, name := range w.group.sentinels {
			w.restartTicks(w.servers[name].monitor, naps)
		}
		rng := rand.New(rand.NewPCG(uint64(seed), 0))
		for range 30 {
			w.strikeAtRandom(rng)
			time.Sleep(time.Duration(rng.Int64N(int64(longest))))
			w.mu.Lock()
			for _, name := range w.group.sentinels {
				m := w.servers[name].monitor
				for _, peer := range w.group.peers() {
					if peer != name {
						log = append(log, fmt.Sprint(name, " to ", peer, m.links[peer].counts, m.Config))
					}
				}
			}
			w.mu.Unlock()
		}
	})
	return log, switches
}

// restartTicks gives a Sentinel its usual ticks, or else a timer for each.
func (w *world) restartTicks(m *monitor, naps bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	tick := m.tick
	if !naps {
		tick = func() {
			if m.s.runs() {
				m.Tick()
			}
			m.ticker.Reset(m.timers.Align(m.NextTick()))
		}
	}
	m.ticker.Stop()
	m.ticker = w.newTimer(m.timers.Align(m.NextTick()), tick)
}

// strikeAtRandom begins or ends one fault. It ignores errors, because a fault may not fit the state of its node.
func (w *world) strikeAtRandom(rng *rand.Rand) {
	peers := w.group.peers()
	node, sentinel := peers[rng.IntN(len(peers))], w.group.sentinels[rng.IntN(len(w.group.sentinels))]
	switch rng.IntN(9) {
	case 0:
		_, _ = w.CrashNode(w.ctx, node)
	case 1:
		_, _ = w.PauseNode(w.ctx, node)
	case 2:
		_, _ = w.JumpClock(w.ctx, sentinel, time.Duration(rng.Int64N(int64(6*time.Second)))-2*time.Second)
	case 3:
		_, _ = w.SetClockRate(w.ctx, sentinel, []float64{0.5, 1, 3}[rng.IntN(3)])
	case 4:
		w.at(sentinel, "SENTINEL", "failover")
	case 5:
		for _, l := range w.servers[node].links {
			_ = l.Apply(w.ctx, "cut", cluster.Rule{Drop: true})
		}
	default:
		_, _ = w.ResumeNode(w.ctx, node)
		_, _ = w.StartNode(w.ctx, node)
		for _, l := range w.servers[node].links {
			_ = l.Lift(w.ctx, "cut")
		}
	}
}
