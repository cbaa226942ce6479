package sim

import (
	"errors"
	"testing"

	"lockchaos/internal/client/host"
)

// A replay compares the bytes of histories, and those of all releases have this text.
func TestAKilledProcessKeepsItsSavedText(t *testing.T) {
	err := (&process{name: "w1"}).Err()
	if want := "host w1: the host has ended: signal: killed"; err.Error() != want || !errors.Is(err, host.ErrEnded) {
		t.Errorf("got %q, expected %q as a host.ErrEnded", err, want)
	}
}
