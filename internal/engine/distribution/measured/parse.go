//go:build !js

package measured

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lazy"
)

// Options answer the questions that a file leaves open.
type Options struct {
	Unit    string // of numbers without one
	Column  string // a name, or a number from 1; in k6 and Prometheus, the metric
	Decimal string // "point" or "comma"
	// Flags is the start of the flags for Unit and Column, such as "--pauses-". It is empty if the
	// caller has no flags.
	Flags string
	// Pauses is set if the caller wants pauses, not the times of work.
	Pauses bool
}

// Ask says how the user can answer a question.
func (o Options) Ask(option, example string) string {
	switch {
	case o.Flags == "":
		return "write one time such as 12.5ms in each line"
	case option == "decimal":
		return "pass --decimal " + example
	}
	return "pass " + o.Flags + option + " " + example
}

// Check returns an error for an invalid option. It begins with the name of the option.
func (o Options) Check() error {
	if _, ok := Seconds(o.Unit); !ok && o.Unit != "" {
		return fmt.Errorf("%sunit %q: expected ns, us, ms, s, min or h", strings.TrimPrefix(o.Flags, "--"), o.Unit)
	}
	if o.Decimal != "" && o.Decimal != "point" && o.Decimal != "comma" {
		return fmt.Errorf("decimal %q: expected point or comma", o.Decimal)
	}
	return nil
}

var (
	k6Summary   = lazy.Compile(`\bmed=(\S+)\s+max=\S+\s+p\((\d+)\)=(\S+)`)
	jsonStart   = lazy.Compile(`^\s*(?:\{\s*"|\[\s*(?:[\[{"]|[\d.]+,\s))`)
	pausesTitle = lazy.Compile(`^# pauses of \S+ or more in (\S+)`)
)

// Parse reads the times in a text from Text.
func Parse(text string, o Options) (*Times, error) {
	switch {
	case strings.Contains(text, " ms clock, "):
		return goTrace(text)
	case isJVMLog(text):
		return jvmLog(text)
	case jsonStart.MatchString(text[:min(len(text), 100)]):
		return nil, errors.New("this is JSON: export CSV instead, or write one time in each line, for example with jq")
	case strings.Contains(text, " med="):
		rest := text[strings.Index(text, " med="):]
		if m := k6Summary.FindStringSubmatch(rest[:min(len(rest), MaxLine)]); m != nil {
			return nil, fmt.Errorf("a summary of k6 has no single times: save them with k6 run --out csv=times.csv, or give the quantiles of your metric, as in p50=%s,p%s=%s", m[1], m[2], m[3])
		}
	}
	if sample := requests(text); sample != nil {
		return accessLog(text, sample, o)
	}
	t, err := readTable(text, o)
	if m := pausesTitle.FindStringSubmatch(text); m != nil && err == nil {
		period, _ := time.ParseDuration(m[1]) // without a period, the user gives the rate
		t.Period, t.Pauses = period.Seconds(), true
	}
	return t, err
}

func addTime(t *Times, line int, text string, seconds float64) error {
	if !(seconds >= 0 && seconds <= Longest.Seconds()) {
		return fmt.Errorf("line %d: the time %.40q is not between 0 and %s", line, text, Longest)
	}
	if len(t.Values) == MaxValues {
		return tooMany(line)
	}
	if len(t.Values) == cap(t.Values) {
		t.Values = append(input.Make[float64](min(2*len(t.Values)+1, MaxValues)), t.Values...)
	}
	t.Values = append(t.Values, seconds)
	return nil
}

const exportLess = "export a shorter period, or a histogram"

func tooMany(line int) error {
	return fmt.Errorf("line %d: expected at most %d values: %s", line, MaxValues, exportLess)
}
