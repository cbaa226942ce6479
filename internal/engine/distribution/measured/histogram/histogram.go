// Package histogram reads a histogram of Prometheus. It is apart from package measured, so that
// programs which only read scenarios need no protobuf.
package histogram

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"lockchaos/internal/engine/distribution/measured"
	"lockchaos/internal/text/lazy"
)

var sampleLine = lazy.Compile(`(?m)^[ \t]*[\w:]+(?:_bucket\{.*\ble=".*\}|_sum(?:\{.*\})?)[ \t]+\d`)

// Is reports whether a text has the format of a page /metrics.
func Is(text string) bool {
	if strings.Contains(text, "# TYPE ") {
		return true
	}
	first := strings.Index(text, "_bucket{")
	if first < 0 && strings.Contains(text, "_count") {
		first = strings.Index(text, "_sum")
	}
	if first < 0 {
		return false
	}
	rest := text[strings.LastIndexByte(text[:first], '\n')+1:]
	return sampleLine.MatchString(rest[:min(len(rest), measured.MaxLine)])
}

// Parse reads one histogram. The option Column selects it, as name or name{label="value"}. The
// selected series are added up.
func Parse(text string, o measured.Options) (*measured.Times, error) {
	name, selector, _ := strings.Cut(o.Column, "{")
	name, err := choose(text, strings.TrimSuffix(name, "_bucket"), o)
	if err != nil {
		return nil, err
	}
	t := &measured.Times{Unit: cmp.Or(o.Unit, measured.UnitOf(name)), Pauses: pauseName.MatchString(name)}
	unit, ok := measured.Seconds(t.Unit)
	if !ok {
		return nil, fmt.Errorf("the name %s has no unit: %s", name, o.Ask("unit", "ms, s, us or ns"))
	}
	series, err := parse(text, name)
	if err != nil {
		return nil, err
	}
	series = slices.DeleteFunc(series, func(m *dto.Metric) bool { return !selects(selector, m) })
	if len(series) == 0 {
		return nil, fmt.Errorf("no series matches %s", cmp.Or(o.Column, name))
	}
	t.Source = "the histogram " + name
	if len(series) > 1 {
		t.Warnings = append(t.Warnings, fmt.Sprintf("%d series were added up. To select some, %s.", len(series), o.Ask("column", "'"+name+`{label="value"}'`)))
	}
	t.Buckets, err = buckets(series, unit)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return t, nil
}

// maxBytes limits the lines of the chosen histogram. The parser needs many times their size.
const maxBytes = 16 << 20

// parse gives the parser only the lines of one histogram, and declares its type: the output of grep
// often lacks this line.
func parse(text, name string) ([]*dto.Metric, error) {
	var own strings.Builder
	fmt.Fprintf(&own, "# TYPE %s histogram\n", name)
	lines := 0
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, name+"_") {
			own.WriteString(withoutAdditions(line))
		}
		own.WriteByte('\n')
		lines++
		if own.Len()-lines > maxBytes {
			return nil, fmt.Errorf("line %d: the lines of %s are larger than %d MiB: keep only some of its series", lines, name, maxBytes>>20)
		}
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(own.String()))
	if bad, ok := errors.AsType[expfmt.ParseError](err); ok {
		return nil, fmt.Errorf("line %d: %s", bad.Line-1, bad.Msg)
	}
	return families[name].GetMetric(), err
}

// withoutAdditions removes the exemplar and the timestamp of OpenMetrics, which the parser refuses.
func withoutAdditions(line string) string {
	line, _, _ = strings.Cut(line, " # {")
	labels := strings.LastIndexByte(line, '}') + 1
	if labels == 0 {
		labels = max(0, strings.IndexAny(line, " \t"))
	}
	if values := strings.Fields(line[labels:]); len(values) == 2 {
		return line[:labels] + " " + values[0]
	}
	return line
}

func selects(selector string, m *dto.Metric) bool {
	for pair := range strings.SplitSeq(strings.TrimSuffix(selector, "}"), ",") {
		name, value, _ := strings.Cut(strings.TrimSpace(pair), "=")
		if name != "" && !slices.ContainsFunc(m.GetLabel(), func(l *dto.LabelPair) bool {
			return l.GetName() == name && l.GetValue() == strings.Trim(value, `"`)
		}) {
			return false
		}
	}
	return true
}

func buckets(series []*dto.Metric, unit float64) ([]measured.Bucket, error) {
	upTo, times, rest := map[float64]float64{}, map[float64]int{}, 0.0
	for _, m := range series {
		rest += m.GetHistogram().GetSampleSum() * unit
		for _, b := range m.GetHistogram().GetBucket() {
			upTo[b.GetUpperBound()] += float64(b.GetCumulativeCount()) + b.GetCumulativeCountFloat()
			times[b.GetUpperBound()]++
		}
	}
	if times[math.Inf(1)] == 0 || len(times) < 2 {
		return nil, errors.New(`expected the bucket le="+Inf" and at least one more: is the file cut off?`)
	}
	var all []measured.Bucket
	from, below := 0.0, 0.0
	for _, le := range slices.Sorted(maps.Keys(upTo)) {
		n := upTo[le] - below
		isCount := n >= 0 && upTo[le] < 1e15 && n == math.Trunc(n)
		switch {
		case times[le] != len(series):
			return nil, fmt.Errorf(`the bucket le="%g" occurs %d times in %d series: save one scrape, and select series with the same buckets`, le, times[le], len(series))
		case le < 0 || !isCount:
			return nil, fmt.Errorf(`the bucket le="%g" has the count %g after %g: expected whole counts of times that never fall`, le, upTo[le], below)
		}
		b := measured.Bucket{From: from, To: le * unit, Count: int(n)}
		if !math.IsInf(le, 1) {
			rest -= n * b.To
		} else if n > 0 && rest/n > from { // the sum shows that the times above the last bound are at least this long on average
			b.From = rest / n
		}
		all, from, below = append(all, b), b.To, upTo[le]
	}
	return all, nil
}
