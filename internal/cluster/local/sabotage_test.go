package local

import (
	"context"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// shortContext returns a context of 100 ms, which is enough to see the current state.
func shortContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	t.Cleanup(cancel)
	return ctx
}

// withUnreadClock returns a cluster whose server does not read the file of its clock.
func withUnreadClock(t *testing.T) *Cluster {
	c := clocked(t, "")
	c.redis("n1").Clock.File += "-of-nobody"
	return c
}

// If a fault has no effect on a real server, the call returns an error and no proof. Some faults
// have their own tests: TestCutPowerWithoutEffect, TestEvictKeysThatAreDeleted,
// TestRestoreSpeedIsProved, TestNoFailover, TestReadings.
func TestSabotagedControls(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		sabotage func(*testing.T) (proof string, err error)
		want     string
	}{
		"no SIGSTOP": {func(t *testing.T) (string, error) {
			return oneNode(t).redis("n1").Proc.AwaitStopped(shortContext(t))
		}, "not all threads have stopped"},
		"no SIGCONT": {func(t *testing.T) (string, error) {
			c := oneNode(t)
			if _, err := c.PauseNode(deadline(t), "n1"); err != nil {
				t.Fatal(err)
			}
			return c.redis("n1").Proc.AwaitResumed(shortContext(t))
		}, "threads are still stopped"},
		"another process is killed": {func(t *testing.T) (string, error) {
			c := oneNode(t)
			n := c.redis("n1")
			other, err := n.Spawn.Spawn("another", exec.Command("sleep", "60"))
			if err != nil {
				t.Fatal(err)
			}
			server := n.Proc
			n.Proc = other
			defer func() { n.Proc = server }()
			return c.CrashNode(deadline(t), "n1")
		}, "still accepts connections"},
		"it was not killed before its start": {func(t *testing.T) (string, error) {
			return oneNode(t).StartNode(deadline(t), "n1")
		}, "already running"},
		"a clock's file that is not read": {func(t *testing.T) (string, error) {
			return withUnreadClock(t).JumpClock(deadline(t), "n1", time.Second)
		}, "TIME moved by"},
		"a rate that is not read": {func(t *testing.T) (string, error) {
			return withUnreadClock(t).SetClockRate(deadline(t), "n1", 1.1)
		}, "expected a rate of 1.1"},
		"nobody keeps it busy": {func(t *testing.T) (string, error) {
			_, err := awaitSlow(t, oneNode(t), time.Second)
			return "", err
		}, "PING took"},
		"the failover is not ordered": {func(t *testing.T) (string, error) {
			return up(t, groupSpec()).AwaitFailover(shortContext(t), "n1")
		}, "no failover from n1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if proof, err := x.sabotage(t); err == nil || proof != "" || !strings.Contains(err.Error(), x.want) {
				t.Errorf("%q, %v: want no proof, and an error with %q", proof, err, x.want)
			}
		})
	}
}
