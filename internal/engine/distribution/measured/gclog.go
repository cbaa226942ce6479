//go:build !js

package measured

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"lockchaos/internal/text/lazy"
)

// gcLog collects pauses, and the period that the lines of a log cover.
type gcLog struct {
	Times
	line         int
	last         float64
	rises, falls int
	stamped      bool
}

// at notes the time of a line. A time that falls means that the program was started again.
func (l *gcLog) at(seconds float64) {
	if l.stamped && seconds > l.last {
		l.Period += seconds - l.last
		l.rises++
	} else if seconds < l.last-1 {
		l.falls++
	}
	l.last, l.stamped = seconds, true
}

// times returns the pauses. If the time falls often, the log mixes several programs and has no period.
func (l *gcLog) times() *Times {
	if l.falls > 2 && 20*l.falls > l.rises {
		l.Period = 0
	}
	return &l.Times
}

// logNumber parses digits that a pattern has matched. The JVM writes the decimal mark of its locale.
func logNumber(text string) float64 {
	n, _ := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64) // too many digits give infinity, which add refuses
	return n
}

const logDigits = `(\d+(?:[.,]\d+)?)`

var goCycle = lazy.Compile(`gc \d+ @` + logDigits + `s [^:]*: ` + logDigits + `\+[\d.]+\+` + logDigits + ` ms clock`)

// goTrace reads the output of GODEBUG=gctrace=1. A cycle stops the program twice. The program runs
// during the phase between these pauses.
func goTrace(text string) (*Times, error) {
	l := gcLog{Times: Times{Source: "Go's gctrace, both stop-the-world phases", Unit: "ms", Pauses: true}}
	mixed := 0
	for line := range strings.Lines(text) {
		l.line++
		end := strings.Index(line, " ms clock")
		if end < 0 {
			continue
		}
		m := goCycle.FindStringSubmatch(line[max(0, end-maxPrefix) : end+len(" ms clock")])
		if m == nil {
			mixed++
			continue
		}
		l.at(logNumber(m[1]))
		if err := errors.Join(addTime(&l.Times, l.line, m[2], logNumber(m[2])/1000), addTime(&l.Times, l.line, m[3], logNumber(m[3])/1000)); err != nil {
			return nil, err
		}
	}
	if mixed > 0 {
		l.Warnings = []string{fmt.Sprintf("Lines of the trace that are mixed with other output were left out: %d.", mixed)}
	}
	return l.times(), nil
}
