package odds

import (
	"flag"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"lockchaos/internal/engine/distribution"
	"lockchaos/internal/testkit/testtier"
)

var plainJobs = flag.Int("jobs", 1_000_000, "number of plain jobs for each setting")

// plain simulates jobs one after the other, in the order of their arrival. It draws each time as
// often as it occurs, and uses the clock to decide whether a rival came. It returns the share of
// double runs, and the jobs per second.
func plain(m Model, ttl float64, watchdog bool, jobs int, seed uint64) (double, throughput float64) {
	r := rand.New(rand.NewPCG(seed, 0))
	type held struct{ free, end float64 }
	last := make([]held, m.Keys) // by key
	ready := make([]float64, m.Workers)
	arrives, doubles, start := 0.0, 0, 0.0
	for range jobs {
		arrives += r.ExpFloat64() / m.Rate
		w := 0
		for i := range ready {
			if ready[i] < ready[w] {
				w = i
			}
		}
		k := r.IntN(m.Keys)
		start = max(arrives, ready[w], last[k].free)
		if start < last[k].end {
			doubles++ // the last holder of this key still works
		}
		free, end := hold(m, ttl, watchdog, r)
		ready[w] = start + end
		last[k] = held{start + free, start + end}
	}
	return float64(doubles) / float64(jobs), float64(jobs) / start
}

// hold follows one holder from event to event.
func hold(m Model, ttl float64, watchdog bool, r *rand.Rand) (free, end float64) {
	left := m.Work.Above(1 - r.Float64())
	next := math.Inf(1)
	if m.PauseRate > 0 {
		next = r.ExpFloat64() / m.PauseRate
	}
	now, lease, tick, lost := 0.0, ttl, math.Inf(1), false
	if watchdog {
		tick = ttl / 3
	}
	for {
		step := min(left, next, tick-now)
		now, left, next = now+step, left-step, next-step
		if now > lease {
			lost = true
		}
		switch {
		case left <= 0:
			if lost || now > lease {
				return lease, now
			}
			return now, now
		case next <= 0:
			now += m.Pause.Above(1 - r.Float64())
			next = r.ExpFloat64() / m.PauseRate
			if now > lease {
				lost = true
			}
			if now >= tick && !lost { // after a pause, the watchdog makes up for one missed tick
				lease = now + ttl
			}
			for now >= tick {
				tick += ttl / 3
			}
		default:
			if !lost {
				lease = now + ttl
			}
			tick += ttl / 3
		}
	}
}

func parse(t testing.TB, text string) distribution.Law {
	t.Helper()
	l, err := distribution.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// The samples and the plain simulation of the same model agree.
func TestPlain(t *testing.T) {
	testtier.In(t, testtier.Long)
	const work, pauses = "p50=40ms,p99=2s", "p50=80ms,p99=4s"
	for name, c := range map[string]struct {
		work, pause   string
		pauseRate     float64
		rate          float64
		keys, workers int
		ttl           float64
		watchdog      bool
	}{
		"overloaded":         {work, pauses, 6. / 3600, 20, 1, 8, 1, false},
		"many keys":          {work, pauses, 6. / 3600, 20, 50, 8, 1, false},
		"few jobs":           {work, pauses, 0.1, 0.5, 1, 8, 1, false},
		"half loaded":        {work, pauses, 0.1, 3, 1, 8, 1, false},
		"pauses only":        {"20ms", pauses, 0.5, 10, 1, 8, 1, false},
		"many pauses":        {"exponential,mean=200ms", "exponential,mean=50ms", 10, 2, 1, 8, 1, false},
		"watchdog":           {work, pauses, 1, 20, 1, 8, 1, true},
		"watchdog, few jobs": {"uniform,min=100ms,max=3s", pauses, 1, 0.1, 1, 8, 0.5, true},
		"watchdog, pauses":   {"2s", "exponential,mean=200ms", 1, 20, 500, 200, 0.6, true},

		"two workers, few jobs":   {work, pauses, 0, 1, 1, 2, 1, false},
		"two workers, 1 key":      {work, pauses, 0, 6, 1, 2, 1, false},
		"two workers, 10 keys":    {work, pauses, 0, 6, 10, 2, 1, false},
		"two workers, short work": {"p50=40ms,p99=500ms", pauses, 0, 8, 10, 2, 1, false},
		"two workers, pauses":     {work, pauses, 0.1, 3, 10, 2, 1, false},
		"two workers, watchdog":   {work, pauses, 1, 3, 3, 2, 1, true},
		"two workers, overloaded": {work, pauses, 0.1, 20, 10, 2, 1, false},
		"three workers":           {work, pauses, 0, 9, 10, 3, 1, false},
		"four workers":            {work, pauses, 0, 15, 10, 4, 1, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := Model{Work: parse(t, c.work), Pause: parse(t, c.pause), PauseRate: c.pauseRate, Rate: c.rate, Keys: c.keys, Workers: c.workers}
			began := time.Now()
			o := NewStudy(m, c.ttl, 0.02, func(Odds) {}).Odds(c.ttl, c.watchdog)
			took := time.Since(began)
			const parts = 20 // the jobs of one queue depend on each other, so compare larger parts
			sum, squares, through := 0.0, 0.0, 0.0
			for i := range uint64(parts) {
				d, jobs := plain(m, c.ttl, c.watchdog, *plainJobs/parts, i+1)
				sum, squares, through = sum+d, squares+d*d, through+jobs/parts
			}
			want := sum / parts
			error := math.Sqrt((squares/parts - want*want) / (parts - 1))
			t.Logf("samples: %.4g (%.4g to %.4g) in %v, plain: %.4g ± %.2g; jobs/s: %.4g, plain %.4g",
				o.Double.Value, o.Double.Low, o.Double.High, took.Round(time.Millisecond), want, 1.96*error, o.Throughput, through)
			if off := math.Abs(o.Double.Value - want); off > 3*math.Hypot(error, (o.Double.High-o.Double.Value)/1.96) {
				t.Errorf("off by %.2g", off)
			}
		})
	}
}

// Double runs can be too rare for the plain simulation. This test compares the result for two
// workers, which is simulated, with the result for eight workers, which a formula calculates. The
// results must agree, because the workers are mostly free.
func TestRare(t *testing.T) {
	m := Model{Work: parse(t, "p50=40ms,p99=500ms"), Rate: 0.1, Keys: 1, Workers: 2}
	two := NewStudy(m, 20, 0.02, func(Odds) {}).Odds(20, false).Double
	m.Workers = 8
	eight := NewStudy(m, 20, 0.02, func(Odds) {}).Odds(20, false).Double
	if off := math.Abs(two.Value/eight.Value - 1); !(off < 0.02) || eight.Value > 1e-8 {
		t.Errorf("two workers %.4g, eight %.4g", two.Value, eight.Value)
	}
}

// If all workers start each job at once, each lease that ends too early causes a double run.
func TestTogether(t *testing.T) {
	m := Model{Work: parse(t, "p50=5s,p99=60s"), Rate: 1. / day, Keys: 1, Workers: 3, Together: true}
	o := NewStudy(m, 30, 0.02, func(Odds) {}).Odds(30, false).Double
	r, lost, jobs := rand.New(rand.NewPCG(1, 0)), 0, 1_000_000
	for range jobs {
		if free, end := hold(m, 30, false, r); free < end {
			lost++
		}
	}
	want := float64(lost) / float64(jobs)
	if off := math.Abs(o.Value - want); off > 0.02*want {
		t.Errorf("%.4g double runs for each job, expected %.4g", o.Value, want)
	}
}
