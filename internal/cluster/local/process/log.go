package process

import (
	"errors"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// maxQuoted is the maximum number of bytes that an error quotes from a line of a log.
const maxQuoted = 200

var namesError = regexp.MustCompile(`[Ee]rror|[Ee]xception`)

// javaNotice is the first line of each JVM on the virtual clock.
var javaNotice = regexp.MustCompile(`(?m)^Picked up JAVA_TOOL_OPTIONS: .*`)

// Reason returns the line of a log that says why a process ended. It reads the log from an offset
// on, and returns the last line that names an error, or else the last line that is not blank. A
// long line is shortened. The text is safe to print on a terminal.
func Reason(path string, from int64) string {
	const most = 4 << 10 // number of bytes that are read from the end of the log
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return ""
	}
	from = max(from, info.Size()-most)
	b, err := io.ReadAll(io.NewSectionReader(f, from, most))
	if err != nil {
		return ""
	}
	lines := strings.Split(strings.TrimSpace(javaNotice.ReplaceAllString(string(b), "")), "\n")
	line := strings.TrimSpace(lines[len(lines)-1])
	for _, l := range slices.Backward(lines) {
		l = strings.TrimSpace(l)
		inStackTrace := strings.HasPrefix(l, "at ") || strings.HasSuffix(l, " at:")
		if namesError.MatchString(l) && !inStackTrace {
			line = l
			break
		}
	}
	if len(line) > maxQuoted {
		line = line[:maxQuoted] + "…"
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return '?'
		}
		return r
	}, strings.ToValidUTF8(line, "?"))
}

// OpenLog opens the log of a process to append to it. end is the current size of the log.
func OpenLog(path string) (log *os.File, end int64, err error) {
	log, err = os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, 0, err
	}
	if end, err = log.Seek(0, io.SeekEnd); err != nil {
		return nil, 0, errors.Join(err, log.Close())
	}
	return log, end, nil
}

// LogSince returns a log from an offset on.
func LogSince(path string, from int64) string {
	b, err := os.ReadFile(path)
	if err != nil || int64(len(b)) < from {
		return ""
	}
	return string(b[from:])
}

// LastLines returns the last lines of a log.
func LastLines(log string, most int) string {
	lines := strings.Split(strings.TrimSpace(log), "\n")
	return strings.Join(lines[max(0, len(lines)-most):], "\n")
}
