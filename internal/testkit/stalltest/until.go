package stalltest

import (
	"testing"
	"time"
)

// Patience limits a wait for an event that must come. Only a failing test waits that long.
const Patience = 2 * time.Minute

// Until waits until an event has happened, and ends the test if it never does.
func Until(tb testing.TB, event string, happened func() bool) {
	tb.Helper()
	if !Eventually(happened) {
		tb.Fatalf("waited %v in vain until %s", Patience, event)
	}
}

// Eventually is Until for a test that describes the failure itself, or for another goroutine than the test's.
func Eventually(happened func() bool) bool {
	for end := time.Now().Add(Patience); !happened(); time.Sleep(tick) {
		if time.Now().After(end) {
			return false
		}
	}
	return true
}
