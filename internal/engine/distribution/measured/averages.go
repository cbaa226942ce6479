//go:build !js

package measured

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/text/lazy"
)

var (
	camelHump = lazy.Compile(`(\p{Ll})(\p{Lu})`)
	// averaged matches a name for one value that stands for many times, also as a query of Prometheus.
	averaged = lazy.Compile(`(?i)(?:^|\PL)(?:avg|averages?|averaged|means?|median|minimum|ewma|p\d\d+|percentiles?|quantiles?|` +
		`moyen(?:ne)?|promedio|m[eé]di[ao]|gemiddelde?|mittel)(?:\PL|$)|mittelwert|mittlere|durchschnitt|средн|平均|^min[ _(]|[ø⌀]|\brate\(|_sum\b.*/.*_count`)
	largest = lazy.Compile(`(?i)(?:^|\PL)max`)
)

const averagesHide = "Averages hide the tail, so the odds may be far too low. Export single times, or a histogram."

// averages returns a warning if each row seems to sum up an interval. name is the column or the metric.
func (l layout) averages(name string) []string {
	for _, text := range append([]string{name}, l.titles...) {
		if averaged.MatchString(camelHump.ReplaceAllString(text, "$1 $2")) {
			return []string{fmt.Sprintf("%.60q sounds like averages or quantiles, not single times. %s", text, averagesHide)}
		}
	}
	if l.step > 0 && l.metric < 0 && !largest.MatchString(name) {
		return []string{fmt.Sprintf("The table has one row every %s, as a dashboard exports its averages. %s", l.step, averagesHide)}
	}
	return nil
}

// titles returns the cells above the header.
func titles(above []row, header row) []string {
	var all []string
	for _, r := range above {
		if r.line != header.line {
			all = append(all, r.cells...)
		}
	}
	return all
}

var instantForms = []string{time.DateTime, time.RFC3339, "2006-01-02T15:04:05", "2006-01-02 15:04", "2006/01/02 15:04:05", "02.01.2006 15:04:05", "02.01.2006 15:04", time.TimeOnly}

// instant reads a date, or seconds or milliseconds since 1970.
func instant(cell string) (time.Time, bool) {
	for _, form := range instantForms {
		if t, err := time.Parse(form, cell); err == nil {
			return t, true
		}
	}
	n := logNumber(cell)
	if n > 1e12 {
		n /= 1000
	}
	return time.UnixMilli(int64(n * 1000)), n > 1e9 && n < 1e10
}

// fewSteps is the number of equal steps that can still be chance.
const fewSteps = 10

// stepOf returns the interval between nearly all rows, if their first cell is a timestamp. A clock that
// counts whole seconds makes steps of one second by itself, so the interval is longer.
func stepOf(data []row) time.Duration {
	var steps []time.Duration
	var last time.Time
	for _, r := range data {
		t, ok := instant(r.at(0))
		if !ok {
			continue
		}
		if !last.IsZero() {
			steps = append(steps, t.Sub(last).Abs())
		}
		last = t
	}
	slices.Sort(steps)
	n := len(steps)
	if n <= fewSteps || steps[n/10] != steps[n*9/10] || steps[n/2] <= time.Second {
		return 0
	}
	return steps[n/2]
}

// comments returns the comments at the start of a text.
func comments(text string) []string {
	var all []string
	for line := range strings.Lines(text[:min(len(text), MaxLine)]) {
		if !strings.HasPrefix(line, "# ") {
			break
		}
		all = append(all, strings.TrimSpace(line[1:]))
	}
	return all
}
