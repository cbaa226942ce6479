//go:build !js

package measured

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lazy"
)

// cell is a number and its line.
type cell struct {
	number
	line int
}

// readTable reads one column of a table, or a list.
func readTable(text string, o Options) (*Times, error) {
	l, err := layoutOf(text, o)
	if err != nil {
		return nil, err
	}
	t, name, metric := &Times{Source: "a list"}, l.header.at(l.column), ""
	unit := cmp.Or(strings.ToLower(o.Unit), UnitOf(name))
	if own := UnitOf(name); own != "" && units[own] != units[unit] {
		t.Warnings = append(t.Warnings, fmt.Sprintf("The header says %s, but the numbers were read in %s, as the flag says.", own, unit))
	}
	switch {
	case l.metric >= 0:
		metric, err = l.chooseMetric(text, o)
		if err != nil {
			return nil, err
		}
		t.Source = fmt.Sprintf("the k6 metric %.60q", metric)
		unit = cmp.Or(unit, UnitOf(metric))
		if k6Time.MatchString(metric) {
			unit = cmp.Or(unit, "ms")
		}
	case name != "":
		t.Source = fmt.Sprintf("the column %.60q", name)
	case len(l.first.cells) > 1:
		t.Source = fmt.Sprintf("column %d", l.column+1)
	}
	if warnings := l.averages(cmp.Or(metric, name)); warnings != nil {
		t.Warnings, t.MayLackLongest = append(t.Warnings, warnings...), true
	}
	cells, err := l.cells(text, metric, o, t)
	if err != nil {
		return nil, err
	}
	mark, err := decimalMark(cells, l.separator == ';', o)
	if err != nil {
		return nil, err
	}
	if err := addCells(t, cells, mark, unit, o); err != nil {
		return nil, err
	}
	if n := len(cells); endsWithSum(t.Values) {
		t.Values = t.Values[:n-1]
		t.Warnings = append(t.Warnings, fmt.Sprintf("Line %d was left out, because it is the sum of the others.", cells[n-1].line))
	}
	return t, nil
}

// addCells sets the values and their unit. A cell without a unit of its own gets the given one.
func addCells(t *Times, cells []cell, mark byte, unit string, o Options) error {
	var seen []string
	t.Values = input.Make[float64](len(cells))
	for _, c := range cells {
		v, ok := c.value(mark)
		u := cmp.Or(c.unit, unit)
		switch {
		case !ok:
			return fmt.Errorf("line %d: %.40q is not a number with the decimal mark %q", c.line, c.digits, mark)
		case u == "" && v != 0:
			return fmt.Errorf("line %d: %.40q has no unit: %s", c.line, c.digits, o.Ask("unit", "ms, s, us or ns"))
		case u != "" && !slices.Contains(seen, u):
			seen = append(seen, u)
		}
		if err := addTime(t, c.line, c.digits, v*units[u]); err != nil {
			return err
		}
	}
	t.Unit = cmp.Or(strings.Join(seen, " and "), "s")
	return nil
}

// k6Time matches the built-in metrics of k6 that are times. k6 writes them in milliseconds.
var k6Time = lazy.Compile(`^((http_req|grpc_req|iteration|group|ws_session)_duration|http_req_(blocked|\w+ing))$`)

func (l layout) chooseMetric(text string, o Options) (string, error) {
	all := map[string]bool{}
	for r := range rows(text, l.separator) {
		isData := r.line >= l.first.line && r.at(l.metric) != l.header.at(l.metric)
		if isData && !isTotal(r) && !statistic.MatchString(r.at(0)) {
			all[r.at(l.metric)] = true
		}
		if len(all) > maxColumns {
			return "", fmt.Errorf("line %d: more than %d metrics: keep only the lines of one", r.line, maxColumns)
		}
	}
	names := slices.Sorted(maps.Keys(all))
	switch {
	case all[o.Column]:
		return o.Column, nil
	case len(names) == 1 && slices.Contains([]string{"", l.header.at(l.column), fmt.Sprint(l.column + 1)}, o.Column):
		return names[0], nil
	}
	return "", fmt.Errorf("which metric of k6 has the times: %.600s? To choose, %s", strings.Join(names, ", "), o.Ask("column", "with its name"))
}

// isTotal reports whether a row sums up the others, as in a spreadsheet.
func isTotal(r row) bool {
	label := strings.TrimSuffix(r.at(0), ":")
	return label >= "A" && slices.ContainsFunc([]string{"total", "totals", "grand total", "subtotal"}, func(w string) bool { return strings.EqualFold(w, label) })
}

// statistic matches the label of a row below a table. Further up, such a word can be the name of a job.
var statistic = lazy.Compile(`^(?i:sum|summe|gesamt|somme|average|avg|mean|mittelwert|median|min(?:imum)?|max(?:imum)?|count|std\.? ?dev|p\d\d[\d.]*):?$`)

// maxStatistics is the largest number of such rows.
const maxStatistics = 10

// rowCount matches the last line of psql.
var rowCount = lazy.Compile(`^\(\d+ rows\)$`)

// endsWithSum reports whether the last value is a total, whatever its label.
func endsWithSum(values []float64) bool {
	sum, n := 0.0, len(values)-1
	for _, v := range values[:max(n, 0)] {
		sum += v
	}
	return n >= 4 && slices.Min(values[:n]) < slices.Max(values[:n]) && sum > slices.Max(values[:n]) && math.Abs(values[n]/sum-1) < 1e-4
}

// cells returns the numbers of the column. It refuses any other text there, because a word such as
// "timeout" may stand for the longest time.
func (l layout) cells(text, metric string, o Options, t *Times) ([]cell, error) {
	all := input.Make[cell](min(strings.Count(text, "\n"), MaxValues) + 1)
	skipped, firstSkipped, body := 0, 0, 0 // body is the number of cells above the statistics
	width := max(len(l.first.cells), len(l.header.cells))
	if len(l.header.cells) > 1 && l.separator != ' ' {
		width = len(l.header.cells)
	}
	for r := range rows(text, l.separator) {
		if r.line < l.first.line || r.at(l.metric) != metric || slices.Equal(r.cells, l.header.cells) {
			continue
		}
		n, ok := scan(r.at(l.column))
		switch other := slices.IndexFunc(l.blank[:min(len(l.blank), len(r.cells))], func(c int) bool { return isNumber(r.at(c)) }); {
		case other >= 0 && !isTotal(r):
			return nil, whichColumn(r.line, l.names([]int{l.column, l.blank[other]}), o)
		case !ok && rowCount.MatchString(strings.Join(r.cells, " ")):
		case absent(r.at(l.column)) || isTotal(r):
			skipped, firstSkipped = skipped+1, cmp.Or(firstSkipped, r.line)
		case r.at(width) != "":
			return nil, fmt.Errorf("line %d: %d columns, expected %d: put quotation marks around a value that contains %q", r.line, len(r.cells), width, l.separator)
		case !ok:
			return nil, fmt.Errorf("line %d: expected a time like 12.5ms, not %.40q", r.line, r.at(l.column))
		case len(all) == MaxValues:
			return nil, tooMany(r.line)
		default:
			all = append(all, cell{n, r.line})
			if r.at(0) < "A" || !statistic.MatchString(r.at(0)) {
				body = len(all)
			}
		}
	}
	if n := len(all) - body; n > 0 && n <= maxStatistics && body > 0 {
		all, skipped, firstSkipped = all[:body], skipped+n, cmp.Or(firstSkipped, all[body].line)
	}
	if skipped > 0 {
		t.Warnings = append(t.Warnings, fmt.Sprintf("Rows with a total or without a value were left out: %d, the first in line %d.", skipped, firstSkipped))
	}
	return all, nil
}
