package odds

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/engine/distribution"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/numeral"
)

// Document returns the answer for people. Only a page shows the plot.
func (a *Answer) Document(plot ...document.Picture) document.Document {
	return document.Document{Title: "How often will two workers have the lock at once?", Blocks: []document.Block{
		document.Paragraph{Text: a.opening(), Style: document.Key},
		document.Paragraph{Text: a.Warning, Tone: document.Unclear},
		document.List{Items: document.Items(a.remarks()...)},
		a.table(),
		document.Figure{Pictures: plot, IsWide: true},
		document.List{Items: document.Items(a.notes()...), Style: document.Aside},
	}}
}

// opening has what the input shows, and no extrapolated figure.
func (a *Answer) opening() string {
	sentences := lists.Map(a.Outlasting, Outlasting.Words)
	if !a.Rows[0].IsExtrapolated {
		sentences = append(sentences, a.estimate())
	}
	return strings.Join(sentences, " ")
}

// estimate is the answer in one sentence.
func (a *Answer) estimate() string {
	now := a.Rows[0]
	subject := a.Lock + ", TTL " + now.TTL
	if a.Pause == "" {
		subject += ", if workers never pause"
	}
	switch {
	case a.isLowerBound() && now.Million.isBound():
		return subject + ": the odds are unknown, because the input may lack the longest durations."
	case a.isLowerBound():
		return fmt.Sprintf("%s: %s violations of mutual exclusion in a million jobs, %s. The true figure may be higher, because the input may lack the longest durations.",
			subject, number(now.Million.Value), rateText(now.Day.Value))
	case now.Million.Value == 0:
		return fmt.Sprintf("%s: no violation of mutual exclusion seen; there are fewer than %s in a million jobs, %s.",
			subject, number(now.Million.High), rateText(now.Day.High))
	case now.Million.isBound():
		return fmt.Sprintf("%s: fewer than %s violations of mutual exclusion in a million jobs, %s.", subject, number(now.Million.High), rateText(now.Day.High))
	}
	return fmt.Sprintf("%s: %s violations of mutual exclusion in a million jobs (95 %% interval %s to %s), %s.",
		subject, number(now.Million.Value), number(now.Million.Low), number(now.Million.High), rateText(now.Day.Value))
}

func (a *Answer) isLowerBound() bool {
	return slices.ContainsFunc(a.Readings, func(r Reading) bool { return r.MayLackLongest })
}

// remarks returns the causes, what was read from files, an overload, and the TTLs that meet the target.
func (a *Answer) remarks() []string {
	var lines []string
	if a.Rows[0].IsExtrapolated {
		lines = append(lines, "Extrapolated beyond your percentiles, for "+a.estimate())
	}
	lines = append(lines, a.Causes.summary()...)
	for _, r := range a.Readings {
		lines = append(lines, r.lines()...)
	}
	lines = append(lines, "In each violation, the old holder writes stale data, unless the resource checks a fencing token and rejects the write.")
	switch a.Limit {
	case ByLock:
		lines = append(lines, fmt.Sprintf("The lock is overloaded: it admits only %s of %s jobs a day. Spread them over more locks (--keys).", number(a.Jobs), number(a.Asked)))
	case ByWorkers:
		lines = append(lines, fmt.Sprintf("The workers are overloaded: they do %s of %s jobs a day. The odds are upper bounds.", number(a.Jobs), number(a.Asked)))
	}
	for _, n := range a.Needed {
		ttl := "TTL " + n.TTL
		if n.Doubt != "" {
			ttl = "unknown"
		} else if n.TTL == "" {
			ttl = "no TTL up to a month"
		}
		when := "without a watchdog"
		if n.Unpaused {
			when = "if workers never pause"
		} else if n.Watchdog {
			when = "with a watchdog"
		}
		if a.isLowerBound() && n.TTL != "" {
			when += ", only if the input has the longest durations"
		}
		line := fmt.Sprintf("Shortest lease that meets the target %s: %s", when, ttl)
		if caveat := n.lease.Caveat(distribution.Text); caveat != "" {
			line += ". " + caveat
		}
		lines = append(lines, line)
	}
	return lines
}

func (a *Answer) table() document.Table {
	columns := []document.Column{{Name: "violations"}, {Name: "stale writes"}}
	if a.Price > 0 {
		columns = append(columns, document.Column{Name: "cost a year"})
	}
	if a.Heavy != "" {
		columns = append(columns, document.Column{Name: "violations, heavier tail"})
	}
	var rows []document.Row
	for _, r := range a.Rows {
		name := "TTL " + r.TTL
		if r.Watchdog {
			name += ", watchdog"
		}
		if r.Fence {
			name += ", fence"
		}
		if r.IsExtrapolated {
			name += " (extrapolated)"
		}
		cells := []document.Cell{{Text: estimateText(r.Day)}, {Text: estimateText(r.Stale)}}
		if r.Fence && r.Stale.Value == 0 {
			cells[1].Text = "0"
		}
		if a.Price > 0 {
			cost := number(r.Day.Value * yearly * a.Price)
			if r.Day.isBound() {
				cost = "less than " + number(max(0.01, r.Day.High*yearly*a.Price))
			}
			cells = append(cells, document.Cell{Text: cost})
		}
		if a.Heavy != "" {
			cells = append(cells, document.Cell{Text: estimateText(r.Heavy)})
		}
		rows = append(rows, document.Row{Label: name, Cells: cells})
	}
	corner := "alternative"
	if a.isLowerBound() {
		corner += ", if the input is complete"
	}
	return document.Table{Corner: corner, Columns: columns, Groups: [][]document.Row{rows}}
}

func (a *Answer) notes() []string {
	notes := []string{"The length of a job is modelled as " + a.Work + "."}
	if a.Pause != "" {
		notes[0] += " The length of a pause is modelled as " + a.Pause + "."
	}
	if a.Together {
		notes = append(notes, "All workers start each job at once, and wait for the lock.")
	} else {
		notes = append(notes, "Jobs arrive at random times. If all workers try to start the same job at once, as with a cron job, use --together.")
	}
	if a.Heavy != "" {
		notes = append(notes, `Percentiles do not say how long the very slowest jobs and pauses take. "Extrapolated" assumes a lognormal tail beyond the last percentile, and "heavier tail" a more pessimistic Pareto tail.`)
	}
	notes = append(notes, a.Causes.notes()...)
	if a.Measured {
		return append(notes, "The confidence interval covers the sampling error of the measured values and the numerical error of the calculation.")
	}
	return append(notes, "The confidence interval covers the numerical error of the calculation, but not errors in your input.")
}

// isBound reports whether only the upper end says something, as for times that a file is too short to contain.
func (e Estimate) isBound() bool { return e.Value == 0 || e.High > 10*e.Value }

func (e Estimate) shown() float64 {
	if e.isBound() {
		return e.High
	}
	return e.Value
}

// estimateText says how often something happens, or gives an upper bound.
func estimateText(day Estimate) string {
	switch {
	case !day.isBound():
		return rateText(day.Value)
	case isNegligible(day.High): // its text is a bound already
		return rateText(day.High)
	}
	return "less than " + rateText(day.High)
}

const yearly = 365 // days

func isNegligible(day float64) bool { return day*yearly < 1e-6 }

// rateText says how often something happens, in a unit that suits the number.
func rateText(day float64) string {
	switch {
	case day >= 1:
		return number(day) + " a day"
	case day*yearly >= 1:
		return number(day*yearly) + " a year"
	case isNegligible(day):
		return "less than one in a million years"
	}
	return "one in " + number(1/(day*yearly)) + " years"
}

// number formats a number with three digits, and commas between thousands.
func number(f float64) string {
	switch f = numeral.Round(f, 3, math.Round); {
	case f >= 1e12 || f < 1e-4:
		return strconv.FormatFloat(f, 'g', 3, 64)
	case f < 100:
		return numeral.Plain(f)
	}
	return numeral.Commas(int(f))
}
