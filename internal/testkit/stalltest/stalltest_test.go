package stalltest

import (
	"os/exec"
	"testing"
	"testing/synctest"
	"time"
)

// A slow run is no stall. In virtual time, no timer is late.
func TestIdleMachine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stall := During(func() { time.Sleep(time.Second) })
		if stall != 0 {
			t.Errorf("a stall of %v", stall)
		}
	})
}

func TestStoppedProcess(t *testing.T) {
	var err error
	stall := During(func() {
		err = exec.Command("sh", "-c", "sleep 0.2; kill -STOP $PPID; sleep 0.5; kill -CONT $PPID").Run()
	})
	if err != nil || stall == 0 {
		t.Errorf("no stall was seen: %v", err)
	}
}

func TestLease(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name          string
		quiet, waited time.Duration
		load          float64
		want          time.Duration
	}{
		{"idle", 600 * ms, 3 * ms, 0.4, 600 * ms},
		{"long waits", 600 * ms, 80 * ms, 0.4, 1800 * ms},
		{"a lull under load", 600 * ms, 3 * ms, 4.2, 3000 * ms},
		{"a long lease is enough", 10_000 * ms, 80 * ms, 1, 10_000 * ms},
		{"hopeless", 600 * ms, 5000 * ms, 40, 6000 * ms},
	} {
		if got := leaseFor(c.quiet, c.waited, c.load); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestEventually(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		Until(t, "a minute has passed", func() bool { return time.Since(start) >= time.Minute })
		if took := time.Since(start); took != time.Minute {
			t.Errorf("it returned after %v", took)
		}
		if Eventually(func() bool { return false }) {
			t.Error("it reports an event that never happened")
		}
	})
}
