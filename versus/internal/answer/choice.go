package answer

import (
	"cmp"
	"fmt"
	"slices"

	"lockchaos/internal/duration"
	"lockchaos/internal/plural"
	"lockchaos/versus/internal/result"
)

// This file says which lock to take: more machines must buy a shorter outage.

// advisedLocks returns the locks that no other one beats, the smallest first.
func advisedLocks(t *result.Table) []*result.Lock {
	all := usable(t)
	chosen := where(all, func(l *result.Lock) bool {
		return !slices.ContainsFunc(all, func(o *result.Lock) bool { return beats(t, o, l) })
	})
	slices.SortStableFunc(chosen, func(a, b *result.Lock) int { return a.Size() - b.Size() })
	return chosen
}

func lockAdvice(t *result.Table) point {
	chosen := advisedLocks(t)
	choices := grouped(chosen, func(l *result.Lock) string { return reason(t, l) })
	switch {
	case len(choices) == 0, len(choices) == 1 && len(chosen) == len(t.Locks) && worstOutage(t, chosen[0]).State < result.NoOutage:
		return point{}
	case len(choices) == 1 && len(chosen) == len(t.Locks):
		return point{Text: "Expect this outage from " + labels(chosen) + ". " + choices[0].text}
	}
	start, which := "If", "the smallest set-up whose outages you can accept"
	if _, found := advisedGuard(t); found {
		start = "With that guard, or if"
	}
	if len(usable(t)) < len(t.Locks) {
		which += ", of those that these runs support"
	}
	return point{
		Text: fmt.Sprintf("%s two holders would only waste work, take %s:", start, which),
		Items: each(choices, func(g group[*result.Lock]) string {
			return fmt.Sprintf("%s %s. %s", needs[worstOutage(t, g.items[0]).State], plural.List(each(g.items, (*result.Lock).Label), "or"), g.text)
		}),
	}
}

// needs begins the choice of a lock, for its worst outage.
var needs = map[result.OutageState]string{
	result.Unmeasured: "Consider",
	result.TillFixed:  "If the work can wait for a repair, take",
	result.Slow:       "If the work can crawl until a repair, take",
	result.PartlyDown: "If some workers can wait for a repair, take",
	result.Limited:    "If the work can wait for a failover, take",
	result.NoOutage:   "If the lock must stay available, take",
}

// beats reports whether a lock makes another one needless. It has no more machines, and no worse outage.
func beats(t *result.Table, l, other *result.Lock) bool {
	a, b := worstOutage(t, l), worstOutage(t, other)
	if a.State == result.Unmeasured || b.State == result.Unmeasured {
		return false
	}
	worse := compareOutages(a, b)
	return worse <= 0 && l.Size() < other.Size() || worse < 0 && l.Size() == other.Size()
}

func compareOutages(a, b result.Outage) int {
	return cmp.Or(cmp.Compare(a.State, b.State), cmp.Compare(a.Length, b.Length))
}

// lostServer returns the cells in which a lock loses one server.
func lostServer(l *result.Lock) []*result.Cell {
	return where(l.Cells, func(c *result.Cell) bool {
		return c.Skip == nil && (c.Row.ID == result.Dies || c.Row.ID == result.Hangs)
	})
}

// worstOutage is Unmeasured if one of the outages is unknown.
func worstOutage(t *result.Table, l *result.Lock) (worst result.Outage) {
	for _, c := range lostServer(l) {
		if !isMeasured(t, c) {
			return result.Outage{}
		}
		if o := c.Outage(t.Settings); compareOutages(o, worst) > 0 {
			worst = o
		}
	}
	return worst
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

// reason gives the machines and the outages of a lock, with what would make a good figure wrong.
func reason(t *result.Table, l *result.Lock) string {
	text := "It needs " + plural.Count(l.Size(), "machine")
	if worstOutage(t, l).State == result.Unmeasured {
		return text + ". Its outage was not measured."
	}
	cells := lostServer(l)
	text += ", and has " + plural.List(each(grouped(cells, func(c *result.Cell) string { return outageWords(t, c) }), func(g group[*result.Cell]) string {
		if len(g.items) > 1 {
			return g.text + " if a server dies or hangs"
		}
		return g.text + " if " + g.items[0].Row.Title
	}), "and")
	if l.Setup.DownAfter > 0 && !l.Elects() {
		text += ", with a down-after of " + l.Setup.DownAfter.String()
	}
	text += "."
	if slices.ContainsFunc(cells, func(c *result.Cell) bool { return dependsOnLoad(t, c) }) {
		text += " Clients that ask at once can still cause one."
	}
	return text
}
