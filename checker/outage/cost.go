package outage

import (
	"time"
)

// This file adds up the time that a fault has cost.

// Within returns the part of a period that lies in another. It may be empty.
func (p Period) Within(other Period) Period {
	from := max(p.From, other.From)
	return Period{from, max(from, min(p.To, other.To))}
}

// Ignore leaves out what a worker has asked for. Its jobs still count as work.
func (m *Meter) Ignore(worker string) { delete(m.acquires, worker) }

// Without returns the time without work in a part of a window: the standstills that are long enough to be an outage.
// goesOn is set if one lasts until the end of the window.
func (m *Meter) Without(window, part Period) (sum time.Duration, goesOn bool) {
	for _, gap := range m.Standstills(window) {
		goesOn = gap.Length() >= m.Least
		if goesOn {
			sum += gap.Within(part).Length()
		}
	}
	return sum, goesOn
}

// Slow returns the time in which the work crawled during a fault, apart from the time without work. Clients adapt to a
// fault, so it judges the first step alone, and then each time a step that is twice as long.
func (m *Meter) Slow(window, fault Period, step time.Duration) (sum time.Duration) {
	for part := (Period{To: fault.From}); part.To < fault.To; step *= 2 {
		part = Period{part.To, part.To + step}
		if part.To+step > fault.To {
			part.To = fault.To
		}
		if m.During(part).Slower > 0 {
			without, _ := m.Without(window, part)
			sum += part.Length() - without
		}
	}
	return sum
}
