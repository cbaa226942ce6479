package answer

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/scenario"
)

// This file has the tables that only the pages show. Each has no lines if it has no results.

func waysGrid(t *result.Table) Grid {
	g := Grid{Question: "How many tries were made?", About: "A try is one choice of holder, moment, target and times. Only decided tries count, and a search ends at its first failure."}
	if !isSearched(t) {
		return g
	}
	for _, r := range t.Rows {
		g.Lines = append(g.Lines, rowLine(r, func(c *result.Cell) Entry {
			simulated := fmt.Sprintf("%d simulated", c.Search.Simulated)
			if t.World == scenario.Simulation {
				return Entry{Text: simulated}
			}
			return Entry{Text: fmt.Sprintf("%d real", c.Search.Real), Detail: simulated}
		}))
	}
	return g
}

func tokenGrid(t *result.Table) Grid {
	g := Grid{Question: "Did the tokens always rise?", About: "A server that loses its counter gives out old tokens again, also after a delayed restart. " +
		"A fence then refuses rightful holders until the counter has caught up. Redlock has our token only in the runs with a fence."}
	if !slices.ContainsFunc(t.Locks, func(l *result.Lock) bool { return l.Fenced }) {
		return g
	}
	g.Lines = []Line{lockLine(t, "in the runs above", func(l *result.Lock) Entry {
		fell := where(l.Cells, func(c *result.Cell) bool { return c.TokensFell })
		switch {
		case !l.Fenced:
			return Entry{Text: "no token"}
		case fell != nil:
			return Entry{Text: "NO", Detail: "they fell in " + rowNames(fell), Tone: bad}
		case l.AddedToken || l.Has((*result.Cell).Open):
			return Entry{Text: "yes, where tried", Tone: good}
		}
		return Entry{Text: "yes", Tone: good}
	})}
	return g
}

// leastSeeds is the number of runs with which two rates that differ by a factor of two are usually told apart.
const leastSeeds = 200

func ratesGrid(t *result.Table) Grid {
	g := Grid{Question: "How often, at a random moment?", About: "In the simulation, the fault strikes at a random moment, with the same seeds for each lock. " +
		"Each cell has the share of runs in which the lock failed, and its 95 % interval. A fault of a client hits one client, whether or not it has the lock."}
	if t.Settings.Seeds < leastSeeds || t.Unfinished != "" {
		return g
	}
	for _, r := range t.Rows {
		g.Lines = append(g.Lines, rowLine(r, func(c *result.Cell) Entry {
			if c.Rate == nil {
				return Entry{Text: "not simulated"}
			}
			return Entry{Text: fmt.Sprintf("%.1f %%", 100*float64(c.Rate.N)/float64(c.Rate.Of)), Detail: fmt.Sprintf("%.1f to %.1f %%", 100*c.Rate.Low, 100*c.Rate.High)}
		}))
	}
	return g
}

func fewestGrid(t *result.Table) Grid {
	g := Grid{Question: "How few faults of single commands does it take?", About: "A simulated search tries schedules of commands, with the fewest faults first, until two clients have the lock. " +
		"No holder is paused, and one fault hits at most a minority of several nodes. Clocks, failovers and safeguards are not searched."}
	if !slices.ContainsFunc(t.Locks, func(l *result.Lock) bool { return l.Fewest != nil }) {
		return g
	}
	g.Lines = []Line{lockLine(t, "fewest faults", func(l *result.Lock) Entry {
		switch {
		case l.Fewest == nil:
			return Entry{Text: "not searched"}
		case l.Fewest.Deviations == 0:
			return Entry{Text: fmt.Sprintf("more than %d", result.FewestDepth)}
		}
		return Entry{Text: fmt.Sprint(l.Fewest.Deviations), Detail: strings.Join(l.Fewest.Steps, ", then ")}
	})}
	return g
}
