package facts

import (
	"sort"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file has the one rule for a busy machine: a result is disturbed if the stalls within the time that decided it add
// up to more than its slack. Neither that time nor the slack may depend on the result, or some results would be
// excluded more often than others.

// Stalls are the times in which the processes of a run waited for a processor, or for their turn at a server.
type Stalls struct {
	all []stall // in the order of their ends
	// lag is how late a stall may be recorded, and longest is the longest single stall.
	lag, longest time.Duration
}

// process is the worker or node that waited. Both are "" for chaos itself.
type process struct{ worker, node string }

type stall struct {
	process
	Period
	// counted leaves out the part that an earlier stall of the process has. Several connections of a worker can wait at once.
	counted time.Duration
}

// StallsOf needs no other part of a history.
func StallsOf(h *history.History) Stalls {
	s := Stalls{lag: tolerance.Of(tolerance.Run{TTL: h.Header.TTL}).StallLag}
	earlier := map[process]Periods{}
	for i := range h.Events {
		e := &h.Events[i]
		if e.Kind != history.Stall {
			continue
		}
		who, p := process{e.Host, e.Node}, Period{e.T - time.Duration(e.Value), e.T}
		met := earlier[who].Since(p.From)
		s.all, s.longest = append(s.all, stall{who, p, met.Outside(p).Length()}), max(s.longest, p.Length())
		if len(met) > 0 {
			p.From = min(p.From, met[0].From)
		}
		earlier[who] = append(earlier[who][:len(earlier[who])-len(met)], p)
	}
	return s
}

// AtLeast returns the times of the single stalls that have at least some length.
func (s Stalls) AtLeast(length time.Duration) Periods {
	var long []Period
	for _, x := range s.all {
		if x.Length() >= length {
			long = append(long, x.Period)
		}
	}
	return Merged(long)
}

// Longest returns the longest single stall.
func (s Stalls) Longest() time.Duration { return s.longest }

// Disturb reports whether the stalls in a period add up to more than a slack.
func (s Stalls) Disturb(p Period, slack time.Duration) bool { return s.In(p) > slack }

// In returns how long the stalls may have delayed anything in a period.
func (s Stalls) In(p Period) time.Duration { return s.Worst(p, Forever).Total }

// During is like In for the time of an operation that has returned. It counts only chaos, the worker and one node, which
// may be "".
func (s Stalls) During(o *Op, node string) time.Duration {
	p := Period{o.Call.T, o.Ret.T}
	involved := func(x process) bool {
		return (x.node == "" || x.node == node) && (x.worker == "" || x.worker == o.Call.Host)
	}
	return min(p.Length(), worstDelay(s.clipped(p, involved), Forever).Total)
}

// Delay has the waits within one window: of chaos, of the slowest worker and of the slowest node.
type Delay struct{ Window, Total, Harness, Worker, Node time.Duration }

// Worst returns the delay of the worst window in a period.
func (s Stalls) Worst(p Period, window time.Duration) Delay {
	d := worstDelay(s.clipped(p, func(process) bool { return true }), window)
	d.Total = min(d.Total, max(0, p.Length()))
	return d
}

// clipped returns of each stall the most that can lie in a period.
func (s Stalls) clipped(p Period, counts func(process) bool) (all []stall) {
	for _, x := range s.all[sort.Search(len(s.all), func(i int) bool { return s.all[i].To > p.From }):] {
		if x.To-s.longest-s.lag >= p.To {
			break
		}
		x.counted = min(x.counted, Period{x.From - s.lag, x.To}.Within(p).Length())
		if x.counted > 0 && counts(x.process) {
			all = append(all, x)
		}
	}
	return all
}

// worstDelay adds up the waits of one process over a whole window. Those of chaos, a worker and a node add up only within
// the time of one job, which passes through each of them.
func worstDelay(all []stall, window time.Duration) Delay {
	ofJob := slide(all, min(window, tolerance.LateWindow), func(d Delay) time.Duration { return d.Harness + d.Worker + d.Node })
	ofProcess := slide(all, window, func(d Delay) time.Duration { return max(d.Harness, d.Worker, d.Node) })
	if ofProcess.Total > ofJob.Total {
		return ofProcess
	}
	return ofJob
}

// slide checks each window that ends with a stall, and returns the one with the greatest total.
func slide(all []stall, window time.Duration, total func(Delay) time.Duration) (worst Delay) {
	waits, first := map[process]time.Duration{}, 0
	for _, x := range all {
		waits[x.process] += x.counted
		for ; all[first].To <= x.To-window; first++ {
			waits[all[first].process] -= all[first].counted
		}
		now := Delay{Window: window}
		for who, wait := range waits {
			switch {
			case who.worker != "":
				now.Worker = max(now.Worker, wait)
			case who.node != "":
				now.Node = max(now.Node, wait)
			default:
				now.Harness = wait
			}
		}
		now.Total = total(now)
		if now.Total > worst.Total {
			worst = now
		}
	}
	return worst
}

// Disturbance applies the rule to a whole run, which any lease may decide. Its slack is the part of a lease that a holder
// does not need.
func (r *Run) Disturbance() (worst Delay, isDisturbed bool) {
	worst = r.Stalls.Worst(Period{To: Forever}, r.History.Header.TTL)
	return worst, worst.Total > r.Tolerance.Busy
}
