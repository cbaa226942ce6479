package odds

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"text/tabwriter"

	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/markdown"
)

// JSON writes the answer as JSON.
func (a *Answer) JSON(w io.Writer) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(a)
}

// Text writes the answer for a terminal.
func (a *Answer) Text(w io.Writer) error {
	fmt.Fprintf(w, "%s\n\n", strings.Join(a.summary(clean.Text), "\n"))
	t := tabwriter.NewWriter(w, 0, 0, 3, ' ', 0)
	for _, line := range a.table() {
		fmt.Fprintln(t, strings.Join(line, "\t"))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "\n%s\n", strings.Join(a.notes(), "\n"))
	return err
}

// Markdown writes the answer for a design document.
func (a *Answer) Markdown(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\n", strings.Join(a.summary(markdown.Text), "  \n"))
	table := a.table()
	b.WriteString(markdown.Head(table[0]...))
	for _, line := range table[1:] {
		b.WriteString(markdown.TextRow(line...))
	}
	fmt.Fprintf(&b, "\n* %s\n", strings.Join(a.notes(), "\n* "))
	_, err := io.WriteString(w, b.String())
	return err
}

// summary is the answer in a few lines. It applies escape to lines with texts from files.
func (a *Answer) summary(escape func(string) string) []string {
	now := a.Rows[0]
	subject := a.Lock + ", TTL " + now.TTL
	if a.Pause == "" {
		subject += ", if workers never pause"
	}
	lines := []string{fmt.Sprintf("%s: %s double runs in a million jobs (95 %% interval %s to %s), %s.",
		subject, number(now.Million.Value), number(now.Million.Low), number(now.Million.High), rateText(now.Day.Value))}
	if now.Million.Value == 0 {
		lines[0] = fmt.Sprintf("%s: no double run seen; there are fewer than %s in a million jobs, %s.",
			subject, number(now.Million.High), rateText(now.Day.High))
	}
	if a.Warning != "" {
		lines = []string{a.Warning, lines[0]}
	}
	lines = append(lines, a.Causes.summary()...)
	for _, r := range a.Readings {
		for _, line := range r.lines() {
			lines = append(lines, escape(line))
		}
	}
	lines = append(lines, "Each double run writes stale data, unless a fence at the resource refuses the write.")
	switch a.Limit {
	case ByLock:
		lines = append(lines, fmt.Sprintf("The lock is overloaded: it lets %s of %s jobs a day through. Spread them over more locks (--keys).", number(a.Jobs), number(a.Asked)))
	case ByWorkers:
		lines = append(lines, fmt.Sprintf("The workers are overloaded: they do %s of %s jobs a day. The odds are upper bounds.", number(a.Jobs), number(a.Asked)))
	}
	for _, n := range a.Needed {
		ttl := func(s string) string {
			if s == "" {
				return "no TTL up to a month"
			}
			return "TTL " + s
		}
		when := "met without a watchdog"
		if n.Unpaused {
			when = "if workers never pause"
		} else if n.Watchdog {
			when = "met with a watchdog"
		}
		line := fmt.Sprintf("Target %s: %s", when, ttl(n.TTL))
		if a.Heavy != "" {
			line += fmt.Sprintf(" (heavier tail: %s)", ttl(n.Heavy))
		}
		lines = append(lines, line)
	}
	return lines
}

func (a *Answer) table() [][]string {
	lines := [][]string{{"alternative", "double runs", "stale writes"}}
	if a.Price > 0 {
		lines[0] = append(lines[0], "cost a year")
	}
	if a.Heavy != "" {
		lines[0] = append(lines[0], "double runs, heavier tail")
	}
	for _, r := range a.Rows {
		name := "TTL " + r.TTL
		if r.Watchdog {
			name += ", watchdog"
		}
		if r.Fence {
			name += ", fence"
		}
		line := []string{name, estimateText(r.Day), estimateText(r.Stale)}
		if r.Fence && r.Stale.Value == 0 {
			line[2] = "0"
		}
		if a.Price > 0 {
			cost := number(r.Day.Value * yearly * a.Price)
			if r.Day.Value == 0 {
				cost = "less than " + number(max(0.01, r.Day.High*yearly*a.Price))
			}
			line = append(line, cost)
		}
		if a.Heavy != "" {
			line = append(line, estimateText(r.Heavy))
		}
		lines = append(lines, line)
	}
	return lines
}

func (a *Answer) notes() []string {
	notes := []string{"Work: " + a.Work + "."}
	if a.Pause != "" {
		notes[0] += " Pauses: " + a.Pause + "."
	}
	if a.Together {
		notes = append(notes, "All workers start each job at once, and wait for the lock.")
	} else {
		notes = append(notes, "Jobs arrive at random times. If all workers start each job at the same time, like a nightly job, use --together.")
	}
	if a.Heavy != "" {
		notes = append(notes, `The input does not say how long the longest times are. "Heavier tail" assumes that they are longer: a Pareto tail beyond the last known quantile.`)
	}
	notes = append(notes, a.Causes.notes()...)
	if a.Measured && len(a.Needed) > 0 {
		notes = append(notes, "The TTL for the target trusts the fitted tail beyond the measured times.")
	}
	if a.Measured {
		return append(notes, "The interval covers the random choice of the measured values and the error of the calculation.")
	}
	return append(notes, "The interval covers the error of the calculation, not that of the input.")
}

// estimateText says how often something happens. If it was never seen, the text is an upper bound.
func estimateText(day Estimate) string {
	if day.Value == 0 {
		return "less than " + strings.TrimPrefix(rateText(day.High), "less than ")
	}
	return rateText(day.Value)
}

const yearly = 365 // days

// rateText says how often something happens, in a unit that suits the number.
func rateText(day float64) string {
	switch {
	case day >= 1:
		return number(day) + " a day"
	case day*yearly >= 1:
		return number(day*yearly) + " a year"
	case day*yearly < 1e-6:
		return "less than one in a million years"
	}
	return "one in " + number(1/(day*yearly)) + " years"
}

// number formats a number with three digits, and commas between thousands.
func number(f float64) string {
	if f == 0 {
		return "0"
	}
	if digits := math.Floor(math.Log10(math.Abs(f))); digits < 12 {
		unit := math.Pow(10, digits-2)
		f = math.Round(f/unit) * unit
	}
	if f >= 1e12 || f < 1e-4 {
		return strconv.FormatFloat(f, 'g', 3, 64)
	}
	s := strconv.FormatFloat(f, 'f', max(0, 2-int(math.Floor(math.Log10(f)))), 64)
	if strings.Contains(s, ".") {
		return strings.TrimRight(strings.TrimRight(s, "0"), ".")
	}
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}
