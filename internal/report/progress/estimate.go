package progress

import (
	"time"

	"lockchaos/internal/text/duration"
)

// Pace says how the work of a step relates to the clock.
type Pace int

const (
	// Counted work has units that take about equally long, such as runs.
	Counted Pace = iota
	// Simulated work is in virtual seconds. They cost more in some runs than in others.
	Simulated
	// Timed work is in real seconds. It can only be late.
	Timed
	// Guessed work is in the real seconds of a typical machine. This machine may be faster or slower.
	Guessed
	// Waiting work is in real seconds, and reports no progress. Only the clock tells how far it has come.
	Waiting
)

// Work says how far a step has come. The Pace of the step gives the unit of Done and Planned.
type Work struct {
	Done, Planned float64
	// After is the time of the steps that follow.
	After time.Duration
	// Deadline, if set, ends the step even if work is left.
	Deadline time.Time
}

// estimate corrects the planned time of a step by the pace that the step has had.
type estimate struct {
	Work
	pace         Pace
	began, moved time.Time
}

func (e *estimate) advance(w Work, now time.Time) {
	if w.Done > e.Done {
		e.moved = now
	}
	w.Done = max(w.Done, e.Done)
	w.Planned = max(w.Planned, w.Done)
	e.Work = w
}

// left returns 0 if the time is unknown. Work that has stood still or is overdue is likely to take as long again.
func (e *estimate) left(now time.Time) time.Duration {
	const trust = 10 // a plan weighs as much as that many seconds of experience
	elapsed, rest := now.Sub(e.began).Seconds(), e.Planned-e.Done
	switch {
	case e.pace == Waiting:
		return max(seconds(e.Planned-elapsed).Abs(), trust*time.Second) + e.After
	case e.pace == Timed:
		rest *= max(1, (elapsed+trust)/(e.Done+trust))
	case e.pace == Guessed:
		rest *= (elapsed + trust/10) / (e.Done + trust/10)
	case e.Done == 0:
		return 0
	default: // the time since the last unit ended belongs to the next ones
		rest = rest*e.moved.Sub(e.began).Seconds()/e.Done - now.Sub(e.moved).Seconds()
	}
	left := max(seconds(rest), now.Sub(e.moved), time.Second)
	if !e.Deadline.IsZero() {
		left = max(0, min(left, e.Deadline.Sub(now)))
	}
	return left + e.After
}

// seconds converts s, up to a limit that keeps sums and multiples from overflowing.
func seconds(s float64) time.Duration { return time.Duration(min(s, 1e9) * float64(time.Second)) }

// words gives a range for simulations, because the results of the first runs also decide how many follow.
func (e *estimate) words(left time.Duration) string {
	const spread = 2.5
	if e.pace == Simulated || e.pace == Guessed {
		return Rounded(seconds(left.Seconds()/spread)) + " to " + Rounded(seconds(left.Seconds()*spread)) + " left"
	}
	return "about " + Rounded(left) + " left"
}

// Rounded words a time with no more precision than an estimate has.
func Rounded(d time.Duration) string {
	switch {
	case d < 15*time.Second:
		return duration.Exact(max(time.Second, d.Round(time.Second)))
	case d < 2*time.Minute:
		return duration.Exact(d.Round(5 * time.Second))
	}
	return duration.Long(d + time.Second)
}

// bar is the share of a command's time that is over.
type bar struct {
	share         float64
	began, filled time.Time
}

// fill moves the bar. If it is ahead of the work, it neither goes back nor stands still, but spreads its rest over the time left.
func (b *bar) fill(now time.Time, left time.Duration) {
	shareSince := func(t time.Time) float64 { return 1 - left.Seconds()/(now.Sub(t)+left).Seconds() }
	if share := shareSince(b.began); share >= b.share {
		b.share = share
	} else {
		b.share += (1 - b.share) * shareSince(b.filled)
	}
	b.filled = now
}
