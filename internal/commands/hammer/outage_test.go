package hammer

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/workloads"
)

// This file tests the properties of the measure of an outage, with settings that each seed draws.

func eachDraw(t *testing.T, n int, test func(t *testing.T, seed int64, d dice)) {
	testtier.In(t, testtier.Main, testtier.Hammer)
	t.Parallel()
	for i := range int64(testtier.Size(testtier.Hammer, n, 10*n)) {
		seed := *firstSeed + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			test(t, seed, dice{rand.New(rand.NewPCG(uint64(seed), 131))})
		})
	}
}

// Stock redsync waits inside its acquire, and the recipe sleeps there for up to a second.
func TestARunWithoutFaultsHasNoOutage(t *testing.T) {
	locks := []string{"single", "redlock:hardened", "redsync-single", "redlock", "sentinel", "redlock:hardened", "single:watchdog=true"}
	eachDraw(t, 2*len(locks), func(t *testing.T, seed int64, d dice) {
		o := unguarded(noFaults, locks[int(seed)%len(locks)])
		o.Seed.Value, o.Workers.Value, o.TTL = seed, oneOf(d, 2, 5, 20, 50), given(d.between(time.Second, 30*time.Second))
		o.Work.Value = oneOf(d, d.between(20*time.Millisecond, o.TTL.Value/2).String(), d.between(20*time.Millisecond, 100*time.Millisecond).String(), "0s-"+(2*o.TTL.Value).String())
		o.Rest.Value, o.For = oneOf(d, 0, o.Rest.Value, d.between(10*time.Millisecond, o.TTL.Value)), given(30*time.Second)
		if d.oneIn(2) {
			o.Workload.Value = oneOf(d, workloads.Names()...)
		}
		c, _ := simulated(t, o, nil)
		if row := c.result.Rows[0]; row.Outage.Length > 0 || row.Acquires == 0 {
			t.Errorf("%s: an outage of %s in %d tries", commandOf(o), row.Outage.Length, row.Acquires)
		}
	})
}

func secondsLost(t *testing.T, o request, assume ...string) float64 {
	return yearAlone(t, withYear(t, o, only(assume...)...)).Columns[0].Costs[0].Without
}

func TestADeadRedisCostsTheSameAtEachLoad(t *testing.T) {
	eachDraw(t, 1, func(t *testing.T, seed int64, d dice) {
		length := d.between(15*time.Minute, time.Hour)
		for _, workers := range []int{5, 40} {
			for _, jobs := range []string{"1/min", "2/s"} {
				o := options(0, "", "single")
				o.Seed.Value, o.Workers.Value = seed, workers
				if got := secondsLost(t, o, "deaths="+length.String(), "jobs="+jobs); math.Abs(got-length.Seconds()) > 0.15*length.Seconds() {
					t.Errorf("%d workers at %s: a death of %s costs %.0f s", workers, jobs, length, got)
				}
			}
		}
	})
}

func TestTheWorkerBesideTheServerHidesNoSplit(t *testing.T) {
	eachDraw(t, 1, func(t *testing.T, seed int64, _ dice) {
		o := options(0, "", "single")
		o.Seed.Value, o.Work.Value = seed, "20ms"
		if got := secondsLost(t, o, "splits=60s", "jobs=20/s"); got < 55 || got > 75 {
			t.Errorf("a split of 60 s costs %.0f s", got)
		}
	})
}

func TestALongerDeathNeverCostsLess(t *testing.T) {
	eachDraw(t, 1, func(t *testing.T, seed int64, _ dice) {
		o := options(0, "", "redlock")
		o.Seed.Value = seed
		if short, long := secondsLost(t, o, "deaths=25s"), secondsLost(t, o, "deaths=40s"); short == 0 || long < short {
			t.Errorf("a death of 25 s costs %.1f s, and one of 40 s costs %.1f s", short, long)
		}
	})
}

func TestAStuckFenceIsAnOutage(t *testing.T) {
	eachDraw(t, 3, func(t *testing.T, seed int64, d dice) {
		o := options(0, "restart", oneOf(d, "single", "single:watchdog=true"))
		o.Seed.Value, o.Guards.Value, o.Workers.Value, o.TTL = seed, []string{"fence-read"}, oneOf(d, 2, 5, 12), given(d.between(3*time.Second, 10*time.Second))
		o.Work.Value = d.between(20*time.Millisecond, o.TTL.Value/4).String()
		c, _ := simulated(t, o, nil)
		stuck := c.result.Rows[0].StuckFences()
		if len(stuck) == 0 || stuck.Longest() < (o.TTL.Value-tolerance.Grace)*3/4 { // we repair it after a lease
			t.Errorf("%s: %+v", commandOf(o), stuck)
		}
	})
}

// The recount has only the plain rule. So its lock is mostly free: it would add up the handovers of a long queue.
func TestTheOutageAgreesWithARecount(t *testing.T) {
	eachDraw(t, 12, func(t *testing.T, seed int64, d dice) {
		s := bruteSetting{ttl: float64(2 + d.IntN(12)), work: oneOf(d, 0.01, 0.02, 0.05), downAfter: float64(2 + d.IntN(10)), workers: 2 + d.IntN(7)}
		s.rest = float64(s.workers) / oneOf(d, 0.5, 1, 2)
		l := s.locks()[seed%4]
		a := annual.Assumption{Fault: oneOf(d, annual.Death, annual.Hang, annual.Cut, annual.Split).Name, Length: d.between(5*time.Second, time.Minute)}
		sc, err := s.scenario(l, a, int(seed)*l.machines)
		if err != nil {
			t.Fatal(err)
		}
		p := yearPlan{bubble: withYear(t, request{}).Bubble}
		h, err := p.play(sc, seed, nil)
		if err != nil {
			t.Fatal(err)
		}
		r, err := facts.New(h)
		if err != nil {
			t.Fatal(err)
		}
		m := outage.New(r, r.Locks[0], false)
		m.MeanRest = time.Duration(s.rest * float64(time.Second))
		got := m.Within(outage.Period{To: facts.Forever}).Lost.Seconds()
		want, _ := s.bruteCount(h, map[bool]string{true: "w1"}[a.Kind() == annual.Split], l.machines < 5)
		t.Logf("%s, %s of %s, %+v: %.1f s, recounted %.1f s", l.text, a.Fault, a.Length, s, got, want)
		if math.Abs(got-want) > want/10+2*s.rest/float64(s.workers) { // two jobs may be just late
			t.Fail()
		}
	})
}
