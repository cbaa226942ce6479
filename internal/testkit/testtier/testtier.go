// Package testtier decides which command runs a test. Only tests import it.
//
// A plain go test runs each test that names no tier. Such a test starts no server, and does not wait in real time.
// Other tests name their tiers with In, and the variable LOCKCHAOS_TEST_TIER chooses among them.
// scripts/test-tier.sh finds the tests of a tier by these names. docs/internals/architecture.md has the rules.
package testtier

import (
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
)

// Variable has the chosen tiers, between commas.
const Variable = "LOCKCHAOS_TEST_TIER"

// On a CI service, chaos redacts its terminal output, but a test must get the same output everywhere. A test binary
// that another one has started as chaos keeps the variable, because that test has set it.
func init() {
	const isChild = "LOCKCHAOS_TEST_CHILD"
	if os.Getenv(isChild) == "" {
		_, _ = os.Unsetenv("CI"), os.Setenv(isChild, "1") // both names are valid
	}
}

// Tier is a group of tests that one command runs.
type Tier string

const (
	// Unit is the tier of a test that names none. Name it only beside another tier.
	Unit Tier = ""
	// Main is the tier of "make test". Each other tier includes it.
	Main Tier = "main"
	// Any runs a test of any tier, in its short form. It suits go test -run.
	Any Tier = "any"
)

// CI runs these tiers after "make test".
const (
	// Alone has the tests that need the processors to themselves.
	Alone Tier = "alone"
	// Race runs with the race detector. "var _ = testtier.Race" adds all tests of a package that "make test" runs.
	Race Tier = "race"
	// CI has the other tests that each change must pass.
	CI Tier = "ci"
)

// The parts of "make test-slow". scripts/test-tier.sh describes them.
const (
	Adversary Tier = "adversary"
	App       Tier = "app"
	Bugs      Tier = "bugs"
	BugsShort Tier = "bugs-short"
	Clients   Tier = "clients"
	Clock     Tier = "clock"
	Explore   Tier = "explore"
	Fresh     Tier = "fresh"
	Generated Tier = "generated"
	Hammer    Tier = "hammer"
	Install   Tier = "install"
	Languages Tier = "languages"
	Lease     Tier = "lease"
	Libraries Tier = "libraries"
	Long      Tier = "long"
	Network   Tier = "network"
	Record    Tier = "record"
	Runtimes  Tier = "runtimes"
	Servers   Tier = "servers"
	Snippets  Tier = "snippets"
	Soak      Tier = "soak"
	Spring    Tier = "spring"
	Versus    Tier = "versus"
)

// These tiers need a Docker engine, so "make test-slow" leaves them out.
const (
	Container Tier = "container"
	Release   Tier = "release"
)

// In skips a test or subtest unless one of its tiers is chosen.
func In(tb testing.TB, tier Tier, more ...Tier) {
	tb.Helper()
	if !Any.Chosen() && !tier.Chosen() && !slices.ContainsFunc(more, Tier.Chosen) {
		tb.Skipf("%s=%s runs this test", Variable, tier)
	}
	resetSignals()
}

// Size returns long in the given tier, and short in all others. It suits a number of seeds, or a list of cases.
func Size[T any](tier Tier, short, long T) T {
	if tier.Chosen() {
		return long
	}
	return short
}

// Chosen reports whether the tests of this tier run now.
func (t Tier) Chosen() bool {
	if t == Unit {
		return true
	}
	chosen := os.Getenv(Variable)
	return t == Main && chosen != "" || slices.Contains(strings.Split(chosen, ","), string(t))
}

// BeyondMachine skips the rest of a test that no package and no tier can make possible on this machine.
func BeyondMachine(tb testing.TB, why string) {
	tb.Helper()
	tb.Skip(why)
}

// Setting returns a variable of the tier, as in "make hammer-test LONGEST=5m". It is empty in other tiers.
func (t Tier) Setting(name string) string { return Size(t, "", os.Getenv(name)) }

// Required is like Setting, but skips the test without it.
func (t Tier) Required(tb testing.TB, name string) string {
	tb.Helper()
	In(tb, t)
	if t.Setting(name) == "" {
		tb.Skipf("make %s-test runs this test if %s is set", t, name)
	}
	return t.Setting(name)
}

// Count returns a setting that is a number, or fallback if it is empty.
func (t Tier) Count(tb testing.TB, name string, fallback int) int {
	tb.Helper()
	text := t.Setting(name)
	if text == "" {
		return fallback
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		tb.Fatalf("%s=%s: expected a whole number, 0 or more", name, text)
	}
	return n
}

// resetSignals lets the children of a test receive the signals that nohup, or the & of a shell, has switched off. A child
// inherits an ignored signal, but not a handler. The test itself still ignores them.
var resetSignals = sync.OnceFunc(func() {
	for _, s := range []os.Signal{syscall.SIGHUP, syscall.SIGINT} {
		if signal.Ignored(s) {
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
})
