package answer

import (
	"fmt"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/program"
)

// This file leaves the choice of a lock to hammer, which knows what a year costs, and words a single outage.

// lockAdvice has the command that chooses among the usable locks, with the settings of the table.
func lockAdvice(t *result.Table) point {
	candidates := usable(t)
	if len(t.Locks) < 2 || candidates == nil {
		return point{}
	}
	p := point{Text: "If two holders would only waste work,"}
	if _, found := advisedGuard(t); found {
		p.Text = "With that guard, or if two holders would only waste work,"
	}
	p.Text += " take the fewest machines whose minutes of outage a year fit your budget. The command below counts these minutes, and names the lock."
	if len(candidates) < len(t.Locks) {
		p.Text += " It has only the locks that these runs support."
	}
	typed := sentences(each(candidates, func(l *result.Lock) string { return l.Typed })...)
	if typed == nil { // an early release did not save them
		p.Command = program.Name() + " hammer"
		return p
	}
	s, usual := t.Settings, result.Defaults()
	if s.TTL == usual.TTL {
		p.Text += " Give it your own lease as --ttl."
	}
	p.Command = call(t, "hammer", typed)
	if s.Work != usual.Work {
		p.Command += " --work " + s.Work.String()
	}
	if t.World == scenario.Simulation {
		p.Command += " --on sim"
	}
	return p
}

func isMeasured(t *result.Table, c *result.Cell) bool {
	return c.Outage(t.Settings).State >= result.NoOutage
}

// outageWords describes a measured outage.
func outageWords(t *result.Table, c *result.Cell) string {
	switch o := c.Outage(t.Settings); o.State {
	case result.TillFixed:
		return "an outage until the server is back"
	case result.Slow:
		return "work that is " + outage(t, c).Text
	case result.PartlyDown:
		return fmt.Sprintf("an outage for %d of %d clients", c.Traffic.WorkersDown, t.Settings.Hosts)
	case result.Limited:
		return "an outage of " + duration.Seconds(o.Length)
	}
	return "no outage"
}
