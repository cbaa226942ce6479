// Package testtier divides the tests between "make test" and "make test-all". Only tests import it.
//
// A test belongs to "make test", and so to a plain go test, unless it calls Rest. It may use what "make chaos"
// installs, and says so with Needs. Each call that leaves something out notes its test in a file. "make test"
// prints a summary of that file, and "make test-all" then runs the noted tests whole.
package testtier

import (
	"errors"
	"os"
	"strings"
	"testing"
)

const (
	// allVariable makes each test run whole.
	allVariable = "LOCKCHAOS_TEST_ALL"
	// listVariable has the path of the file with the notes. Each line has a folder, a test and a reason, between tabs.
	listVariable = "LOCKCHAOS_TEST_LEFT_OUT"
)

// folder is the package under test. A test may change the working directory later.
var folder, _ = os.Getwd()

// Reason says why a test does not suit "make test".
type Reason string

const (
	Slow      Reason = "are slow"
	Languages Reason = "need other languages, their libraries or their registries"
	Services  Reason = "need other services than Redis and PostgreSQL"
	Browser   Reason = "need a browser"
	Packages  Reason = "build and check packages"

	shortened Reason = "have a longer form"
)

// Rest leaves a test or subtest to "make test-all".
func Rest(tb testing.TB, why Reason) {
	tb.Helper()
	if !all() {
		leaveOut(tb, string(why)+": make test-all")
	}
}

// Size returns short in "make test", and long in "make test-all". It suits a number of seeds, or a list of cases.
func Size[T any](tb testing.TB, short, long T) T {
	tb.Helper()
	if all() {
		return long
	}
	note(tb, string(shortened)+": make test-all")
	return short
}

func all() bool { return os.Getenv(allVariable) != "" }

func leaveOut(tb testing.TB, reason string) {
	tb.Helper()
	note(tb, reason)
	tb.Skip("one of the tests that " + reason)
}

func note(tb testing.TB, reason string) {
	tb.Helper()
	path := os.Getenv(listVariable)
	if path == "" {
		return
	}
	test, _, _ := strings.Cut(tb.Name(), "/")
	if err := appendLine(path, folder+"\t"+test+"\t"+reason); err != nil {
		tb.Fatal(err)
	}
}

// appendLine takes one write, so the lines of concurrent tests do not mix.
func appendLine(path, line string) error {
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = file.WriteString(line + "\n")
	return errors.Join(err, file.Close())
}
