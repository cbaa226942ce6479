//go:build !js

package measured

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/text/lazy"
)

var (
	// request matches the request in a line of nginx, Apache, Envoy or a load balancer, but not in a CSV row.
	request = lazy.Compile(`[^,;|] (?:\w+=)?"[A-Z]+ \S+ HTTP/[\d.]+"`)
	// nginxTime matches the form of $request_time: seconds with three decimals. A timestamp has more digits.
	nginxTime = lazy.Compile(`^\d{1,7}\.\d{3}$`)
	status    = lazy.Compile(`^[1-5]\d\d$`)
	// requestTimeName and partName match the names that people give $request_time, and a part of it.
	requestTimeName = lazy.Compile(`^(?i:rt|req(?:uest)?_?time)$`)
	partName        = lazy.Compile(`^(?i:uct|uht|.*(?:connect|header)_?time)$`)
)

// requests returns the requests among the first lines, or nil if the text is no access log.
func requests(text string) []row {
	var all []row
	n := 0
	for line := range strings.Lines(text[:min(len(text), MaxLine)]) {
		n++
		if n > sampleRows {
			break
		}
		if request.MatchString(line) {
			all = append(all, row{n, []string{line}})
		} else if len(all) == 0 && strings.Contains(line, "\t") { // the header of a table
			return nil
		}
	}
	if 4*len(all) < min(n, sampleRows) { // the output of a container also has the error log
		return nil
	}
	return all
}

// field is a part of a line of an access log, such as rt=0.367.
type field struct {
	name, value string
	start       int
}

// fields splits a line from its first quoted text on, which is the request. The text before it can
// have any number of addresses. A list of upstream servers, as in "0.004, 0.120 : 0.030", is one field.
func fields(all []field, line string) []field {
	line = strings.TrimRight(line, " \n")
	from := strings.IndexByte(line, '"')
	var closing byte
	for i := from; from >= 0 && i <= len(line) && len(all) < maxColumns; i++ {
		switch {
		case i == len(line) || closing == 0 && endsField(line, i):
			if i > from {
				all = append(all, newField(line[from:i], from))
			}
			from = i + 1
		case line[i] == '\\' && i+1 < len(line):
			i++
		case closing != 0:
			if line[i] == closing {
				closing = 0
			}
		case line[i] == '"':
			closing = '"'
		case line[i] == '[':
			closing = ']'
		}
	}
	return all
}

func endsField(line string, i int) bool {
	inList := line[i-1] == ',' || strings.HasPrefix(line[i:], " : ") || strings.HasSuffix(line[:i], " :")
	return line[i] == '\t' || line[i] == ' ' && !inList
}

func newField(text string, start int) field {
	f := field{value: text, start: start}
	i := strings.IndexAny(text, `=:"[`)
	named := i > 0 && text[0] >= 'A' && (text[i] == '=' || text[i] == ':')
	if named {
		f.name, f.value = text[:i], text[i+1:]
	}
	f.value = strings.Trim(f.value, `"[]()`)
	return f
}

// logColumn is a field, as the first lines show it.
type logColumn struct {
	field         // in the first line
	index  int    // among the fields of a line
	number int    // for the user: the first line is split at each space, as in any other table
	unit   string // that the form of its values shows
	total  float64
	filled int // lines in which it is a number
}

func (c logColumn) String() string {
	return fmt.Sprintf("%d (%.40q)", c.number, cmp.Or(c.name, c.value))
}

func logColumns(sample []row) []logColumn {
	var all []logColumn
	first := sample[0].at(0)
	for i, f := range fields(nil, first) {
		all = append(all, logColumn{field: f, index: i, number: len(words(nil, first[:f.start+1]))})
	}
	for _, r := range sample {
		line := fields(nil, r.at(0))
		for i, f := range line[:min(len(line), len(all))] {
			n, ok := scan(f.value)
			if !ok {
				continue
			}
			c := &all[i]
			c.filled, c.total, c.unit = c.filled+1, c.total+logNumber(n.digits), cmp.Or(n.unit, UnitOf(f.name))
			if c.unit == "" && nginxTime.MatchString(f.value) {
				c.unit = "s"
			}
		}
	}
	return all
}

// timeColumn finds the time of a request. Several times are the whole and its parts, so it takes the longest.
func timeColumn(sample []row, o Options) (logColumn, error) {
	all := logColumns(sample)
	chosen := slices.IndexFunc(all, func(c logColumn) bool {
		return o.Column != "" && (c.name == o.Column || strconv.Itoa(c.number) == o.Column)
	})
	if chosen >= 0 {
		return all[chosen], nil
	}
	if len(all) > 2 && status.MatchString(all[1].value) {
		all = all[3:] // the request, its status and its size
	}
	all = slices.DeleteFunc(all, func(c logColumn) bool { return c.filled == 0 || partName.MatchString(c.name) })
	times := slices.DeleteFunc(slices.Clone(all), func(c logColumn) bool { return c.unit == "" })
	named := slices.IndexFunc(all, func(c logColumn) bool { return requestTimeName.MatchString(c.name) })
	switch {
	case len(all) == 0:
		return logColumn{}, fmt.Errorf("line %d: this access log has no times: add $request_time to the log_format of nginx, or %%D to the LogFormat of Apache", sample[0].line)
	case o.Column != "" && !requestTimeName.MatchString(strings.TrimPrefix(o.Column, "$")):
		return logColumn{}, fmt.Errorf("there is no column %q; these have numbers: %.600s", o.Column, listOf(all))
	case named >= 0:
		return all[named], nil
	case len(times) > 0:
		return slices.MaxFunc(times, func(a, b logColumn) int { return cmp.Compare(a.total*units[a.unit], b.total*units[b.unit]) }), nil
	case len(all) == 1:
		return all[0], nil
	}
	return logColumn{}, whichColumn(sample[0].line, listOf(all), o)
}

func listOf(columns []logColumn) string { return strings.Trim(fmt.Sprint(columns), "[]") }

// in returns the value of the column in a line.
func (c logColumn) in(line []field) string {
	i := c.index
	if c.name != "" {
		i = slices.IndexFunc(line, func(f field) bool { return f.name == c.name })
	}
	if i < 0 || i >= len(line) {
		return ""
	}
	return line[i].value
}

// accessLog reads the time of each request.
func accessLog(text string, sample []row, o Options) (*Times, error) {
	c, err := timeColumn(sample, o)
	if err != nil {
		return nil, err
	}
	t := &Times{Source: fmt.Sprintf("column %s of an access log", c), Unit: cmp.Or(strings.ToLower(o.Unit), c.unit)}
	if t.Unit == "" {
		return nil, fmt.Errorf("line %d: column %s has no unit: if it is the time of a request, %s", sample[0].line, c, o.Ask("unit", "ms, s, us or ns"))
	}
	if o.Column == "" && c.name == "" && nginxTime.MatchString(c.value) {
		t.Source += ", taken as $request_time"
	}
	var all []field
	number, skipped, firstSkipped := 0, 0, 0
	for line := range strings.Lines(text) {
		number++
		all = fields(all[:0], line)
		n, ok := scan(c.in(all))
		value, valid := n.value('.')
		if ok && valid {
			err = addTime(t, number, n.digits, value*units[cmp.Or(n.unit, t.Unit)])
		} else if strings.TrimSpace(line) != "" {
			skipped, firstSkipped = skipped+1, cmp.Or(firstSkipped, number)
		}
		if err != nil {
			return nil, err
		}
	}
	if skipped > 0 {
		t.Warnings = append(t.Warnings, fmt.Sprintf("Lines without a time in this column were left out: %d, the first in line %d.", skipped, firstSkipped))
	}
	return t, nil
}
