package app

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/text/lazy"
)

// reasons match the lines in which test programs print why a test failed. The most specific
// patterns come first.
var reasons = []*lazy.Regexp{
	lazy.Compile(`(?m)^\s*--- FAIL: (\S+).*\n(?:\s*\S+\.go:\d+: .*\n)*\s*\S+\.go:\d+: (.+)`), // go test, which prints logs first
	lazy.Compile(`(?m)^FAILED \S+::(\S+) - (?:AssertionError: )?(.+)`),                       // pytest
	lazy.Compile(`(?m)^()AssertionError: (.+)`),                                              // unittest
	lazy.Compile(`(?m)^\[ERROR\]\s+([\w.]+):\d+ (.+)`),                                       // Maven
	lazy.Compile(`(?m)^\s*● (.+)\n(?:\s*\n)*\s*(.+)`),                                        // Jest
	lazy.Compile(`(?m)^\d+\) (\S+)\n(.+)`),                                                   // PHPUnit
	lazy.Compile(`(?m)^(?:Caused by: |Exception in thread ".*" )?([\w.]+Exception): (.+)`),   // Java
	lazy.Compile(`(?m)^()(?:FAIL|Error|ERROR|[\w.]*(?:Error|Exception)): (.+)`),              // many others
}

// noise matches lines that say only that the command failed, but not why. Failure skips them at the
// end of the output.
var noise = lazy.Compile(`^(exit status \d+|FAIL\b.*|make(\[\d+\])?: .*|\s*)$`)

// Failure returns why the test failed, from the output of the command.
func (r *Result) Failure() string {
	if r.stopped > 0 {
		return fmt.Sprintf("it did not end within %v", r.stopped.Round(time.Second))
	}
	for _, reason := range reasons {
		if m := reason.FindStringSubmatch(r.Output); m != nil {
			return strings.TrimPrefix(m[1]+": "+m[2], ": ")
		}
	}
	lines := strings.Split(strings.TrimSpace(r.Output), "\n")
	for _, line := range slices.Backward(lines) {
		if !noise.MatchString(line) {
			return line
		}
	}
	return cmp.Or(lines[len(lines)-1], r.exit)
}
