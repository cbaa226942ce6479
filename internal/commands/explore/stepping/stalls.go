package stepping

import (
	"fmt"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// maxTotalStall is the time that a schedule may lose on a busy machine. Below this limit, the schedule
// runs to its end even without a verdict, so that the next schedule can use the same processes.
const maxTotalStall = 15 * time.Second

// stallMeter measures the real time that a schedule loses outside its planned waits.
type stallMeter struct {
	since      time.Time
	waited     time.Duration // on purpose, since then
	polled     time.Time     // when the last step began, if it only filled the wait for a tick
	waitedThen time.Duration // waited at that time
	inLease    time.Duration // the stalls that can end a lease in this tick
	total      time.Duration
}

func (m *stallMeter) restart(now time.Time) { m.since, m.waited = now, 0 }

func (m *stallMeter) beginPoll(now time.Time) { m.polled, m.waitedThen = now, m.waited }

// take returns the time that was lost, once it is long enough to count. Until then it returns 0.
func (m *stallMeter) take(now time.Time, limits tolerance.Limits, inTick bool) time.Duration {
	if poll := now.Sub(m.polled); poll < limits.Delay && inTick { // a waiter may poll without a pause, but delays nothing
		m.waited = m.waitedThen + poll
	}
	m.polled = time.Time{}
	took := now.Sub(m.since) - m.waited
	if took < limits.LeastStall {
		return 0
	}
	m.restart(now)
	m.total += took
	return took
}

// measure records the time that the steps have taken as a stall. Beyond half a tick, a lease may have ended in
// an earlier tick than planned.
func (p *play) measure() {
	if !p.subject.InRealTime() {
		return
	}
	took := p.stalls.take(p.stage.Now(), tolerance.Of(tolerance.Run{TTL: p.subject.TTL}), p.tick.running())
	if took == 0 {
		return
	}
	p.log.Add(history.Event{Kind: history.Stall, Value: int64(took)})
	if !p.anyHolds() { // many short holds may follow each other in one tick
		p.stalls.inLease = 0
	}
	p.stalls.inLease += took
	if p.stalls.inLease > p.tick.length/2 {
		p.Busy, p.Doubt = true, fmt.Sprintf("the machine was too busy for a lease of %s: try a longer one with --ttl", p.subject.TTL)
	}
}
