package measured

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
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

var goCycle = regexp.MustCompile(`gc \d+ @` + logDigits + `s [^:]*: ` + logDigits + `\+[\d.]+\+` + logDigits + ` ms clock`)

// goTrace reads the output of GODEBUG=gctrace=1. A cycle stops the program twice. The program runs
// during the phase between these pauses.
func goTrace(text string) (*Times, error) {
	l := gcLog{Times: Times{Source: "Go's gctrace, both stop-the-world phases", Unit: "ms"}}
	mixed := 0
	for line := range strings.Lines(text) {
		if l.line++; !strings.Contains(line, " ms clock") {
			continue
		}
		m := goCycle.FindStringSubmatch(line)
		if m == nil {
			mixed++
			continue
		}
		l.at(logNumber(m[1]))
		if err := errors.Join(l.add(l.line, m[2], logNumber(m[2])/1000), l.add(l.line, m[3], logNumber(m[3])/1000)); err != nil {
			return nil, err
		}
	}
	if mixed > 0 {
		l.Warnings = []string{fmt.Sprintf("Lines of the trace that are mixed with other output were left out: %d.", mixed)}
	}
	return l.times(), nil
}

var (
	jvmPause  = regexp.MustCompile(`^(?:GC\(\d+\) (?:[YyO]: )?Pause |(?:Allocation|Relocation) Stall \()`)
	jvmUptime = regexp.MustCompile(`\[` + logDigits + `(s|ms|ns) *\]|` + logDigits + `: \[(?:Full )?GC`)
	jvmDate   = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+[+-]\d{4}`)
	// Java 8 nests the times of phases in a pause. The last one after a comma is the total. Some flags
	// put other lines between the start and the total.
	java8Start = regexp.MustCompile(`\[(?:Full )?GC (?:\(|pause|remark|cleanup)`)
	java8Total = regexp.MustCompile(`.*, ` + logDigits + ` secs\]`)
)

// pauseIn returns the milliseconds of the pause that a line of -Xlog reports, or "". Plain searches come
// first, because a pattern for the whole line takes seconds for a million lines.
func pauseIn(line string) string {
	at := strings.Index(line, "GC(")
	if at < 0 {
		at = max(0, strings.Index(line, " Stall (")-len("Allocation"))
	}
	end := strings.LastIndex(line, "ms")
	if end < at || !jvmPause.MatchString(line[at:]) {
		return ""
	}
	if before := strings.TrimRight(line[:end], "0123456789.,"); strings.HasSuffix(before, " ") {
		return line[len(before):end]
	}
	return ""
}

func dateIn(line string) (time.Time, bool) {
	if strings.Count(line, ":") < 2 {
		return time.Time{}, false
	}
	date, err := time.Parse("2006-01-02T15:04:05-0700", jvmDate.FindString(line))
	return date, err == nil
}

// jvmLog reads the output of -Xlog:gc, -Xlog:gc*, or -Xloggc of Java 8. Concurrent phases are no pauses.
// A stall of ZGC is one, because the thread that waits for memory may hold the lock.
func jvmLog(text string) (*Times, error) {
	l := gcLog{Times: Times{Source: "the pauses in a GC log of the JVM", Unit: "ms"}}
	started := false // a pause of Java 8 has no total yet
	for line := range strings.Lines(text) {
		if l.line++; !started && !strings.Contains(line, "GC") && !strings.Contains(line, "[gc") && !strings.Contains(line, " Stall (") {
			continue
		}
		if date, ok := dateIn(line); ok {
			l.at(float64(date.UnixMilli()) / 1000)
		} else if m := jvmUptime.FindStringSubmatch(line); m != nil && m[1] != "" {
			l.at(logNumber(m[1]) * units[m[2]])
		} else if m != nil {
			l.at(logNumber(m[3]))
		}
		length := pauseIn(line)
		if length != "" {
			l.Unit = "ms"
		} else if started = started || java8Start.MatchString(line); !started {
			continue
		} else if m := java8Total.FindStringSubmatch(line); m != nil {
			length, l.Unit, started = m[1], "s", false
		} else {
			continue
		}
		if err := l.add(l.line, length, logNumber(length)*units[l.Unit]); err != nil {
			return nil, err
		}
	}
	if len(l.Values) == 0 {
		return nil, errors.New("this GC log has no pauses: start Java with -Xlog:gc*")
	}
	return l.times(), nil
}
