package hammer

import (
	"math/rand/v2"
	"time"

	"lockchaos/hammer/internal/tally"
	"lockchaos/locks"
	"lockchaos/scenario"
)

// This file says when the workers try, and for how long they work.

// The mean time between two tries of all refused workers together. A refused try costs about as much as an increment, so
// more tries would take the processors from the holder. With fewer, no rival would notice a lock that a fault has lost.
const (
	leastGap = 5 * time.Millisecond
	mostGap  = 25 * time.Millisecond
	// usualRivals are the refused workers of a default call.
	usualRivals = 4
)

// retryFor returns the mean time after a refusal. It is about the rest, so that the lock changes hands. It grows with
// the number of workers, so that fifty keep this machine no busier than five.
func retryFor(rest time.Duration, workers int) time.Duration {
	return gapFor(rest) * time.Duration(max(workers-1, usualRivals))
}

func gapFor(rest time.Duration) time.Duration {
	return min(max(rest/usualRivals, leastGap), mostGap).Truncate(10 * time.Microsecond)
}

func setTempo(w *scenario.Workload, s tally.Settings) {
	w.Rest = scenario.Times{locks.Duration(s.Rest)}
	for _, percent := range []time.Duration{100, 71, 127, 89, 113, 79, 121} { // equal times would split Redlock's votes again and again
		w.Retry = append(w.Retry, locks.Duration(s.Retry*percent/100))
	}
	// A race in an acquire shows only if two workers try at once. On this beat, about each fifth retry has company.
	w.Beat = locks.Duration(gapFor(s.Rest) / 2)
	w.Spacing = locks.Duration(s.Spacing)
}

// mostEvents is well below the limit of a history.
const mostEvents = 1_000_000

// spacing returns the mean time between two tries of a worker with which a round still fits into its history.
func (c *Call) spacing() time.Duration {
	const stepEvents, serverEvents = 14, 2 // of one increment
	servers := 1
	for _, l := range c.locks {
		s := l.Scenario()
		servers = max(servers, len(s.DataNodes()))
	}
	_, length := c.cycles()
	length = max(length, c.result.Settings.LaggingTTL)
	events := mostEvents
	if c.isRandom() { // it has many rounds, and several of them in memory
		const eachSecond = 10_000
		events = min(events, eachSecond*int(c.result.Settings.RoundLength.Seconds()))
	}
	tries := events / (stepEvents + serverEvents*servers) / c.result.Settings.Workers
	return (length / time.Duration(tries)).Round(10 * time.Microsecond)
}

// workTimes spreads the work evenly over its range, in an order that is the same for each lock.
func workTimes(s tally.Settings, round int) (all scenario.Times) {
	if s.LeastWork == s.MostWork {
		return scenario.Times{locks.Duration(s.MostWork)}
	}
	const n = 101 // a prime, so that each worker gets each time
	for _, i := range rand.New(rand.NewPCG(uint64(s.Seed), uint64(round))).Perm(n) {
		work := s.LeastWork + (s.MostWork-s.LeastWork)*time.Duration(i)/(n-1)
		all = append(all, locks.Duration(work.Round(10*time.Microsecond)))
	}
	return all
}
