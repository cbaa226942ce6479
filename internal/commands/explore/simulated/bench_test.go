package simulated

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
)

// seconds returns the processor time of f on one core. A bubble needs a *testing.T, so f runs as a test.
func seconds(b *testing.B, f func(*testing.T)) float64 {
	vtime.Tune()
	var before, after syscall.Rusage
	ok := testing.RunTests(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "search", F: func(t *testing.T) {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
		syscall.Getrusage(syscall.RUSAGE_SELF, &before)
		f(t)
		syscall.Getrusage(syscall.RUSAGE_SELF, &after)
	}}})
	if !ok {
		b.FailNow()
	}
	return time.Duration(after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano()).Seconds()
}

func BenchmarkDepth(b *testing.B) {
	for _, c := range []struct {
		lock  string
		depth int
	}{{"single", 1}, {"single", 2}, {"redlock", 1}} {
		b.Run(fmt.Sprint(c.lock, "/", c.depth), func(b *testing.B) {
			for b.Loop() {
				b.ReportMetric(seconds(b, func(t *testing.T) {
					b.ReportMetric(float64(searchOf(t, c.lock, search.Search{Depth: c.depth}).Levels[c.depth].Ran), "schedules")
				}), "processor-s")
			}
		})
	}
}

// BenchmarkMemory compares the live heap after some schedules, and after ten times as many.
func BenchmarkMemory(b *testing.B) {
	some := 4_000
	for b.Loop() {
		seconds(b, func(t *testing.T) {
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			subject, _ := search.NewSubject("single", stepping.Subject{})
			n := 0
			search.Search{Subject: subject, Runner: Runner{subject, bubble(t)}, KeepGoing: true, Progress: func(int, results.Level, []string) {
				n++
				if n == some || n == 10*some {
					var m runtime.MemStats
					runtime.GC()
					runtime.ReadMemStats(&m)
					b.ReportMetric(float64(m.HeapAlloc+m.StackInuse)/1e6, fmt.Sprint("MB-after-", n))
				}
				if n == 10*some {
					stop()
				}
			}}.Run(ctx)
		})
	}
}

// randomFaults is the random scenario of package locktest, with a watchdog.
const randomFaults = `
lock: {system: %s, ttl: 300ms, watchdog: true}
hosts: 3
workload: {rounds: 1, work: 5ms, rest: 5ms}
guards: [none]
hammer: {for: 3s, weights: {pause-host: 3, pause-node: 1, partition: 2, hold: 3, delay: 2, reset: 1, read-only: 1}}
expect: {none: {outcome: any}}
`

// BenchmarkAgainstSeeds divides the mean time in which random seeds find each known bug by the time of the
// search. If no seed finds it, the ratio is a lower bound.
func BenchmarkAgainstSeeds(b *testing.B) {
	locks, seeds := faultyLocks, int64(300)
	for b.Loop() {
		var ratios []float64
		for _, c := range locks {
			system, hits := c[0], 0
			if system == "redlock" || system == "redsync-single" {
				system += ", tries: 3, retry_delay: 50ms"
			}
			s, err := scenario.Parse(fmt.Appendf(nil, randomFaults, system), "random.yaml")
			if err != nil {
				b.Fatal(err)
			}
			random := seconds(b, func(t *testing.T) {
				for seed := range seeds {
					if slices.ContainsFunc(runner.RunSeed(bubble(t), runner.Simulated, s, "none", seed+1).Findings, func(f runner.SeedFinding) bool { return f.Kind == c[1] }) {
						hits++
					}
				}
			}) / float64(max(hits, 1))
			searched := seconds(b, func(t *testing.T) { searchOf(t, c[0], search.Search{Depth: 1, First: true}) })
			b.Logf("%s: search %.3f s, seeds %.3f s (%d of %d find it)", c[0], searched, random, hits, seeds)
			ratios = append(ratios, random/searched)
		}
		slices.Sort(ratios)
		b.ReportMetric((ratios[len(ratios)/2]+ratios[(len(ratios)-1)/2])/2, "median-times-faster")
	}
}
