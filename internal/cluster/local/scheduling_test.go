//go:build linux

package local

import (
	"os/exec"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// Two busy processes on one processor must wait for each other. A stopped or sleeping process does
// not wait.
func TestWaitForProcessor(t *testing.T) {
	var one unix.CPUSet
	if err := unix.SchedGetaffinity(0, &one); err != nil {
		t.Fatal(err)
	}
	for cpu := range len(one) * 64 { // keep only the first processor
		if one.IsSet(cpu) {
			one.Zero()
			one.Set(cpu)
			break
		}
	}
	start := func(command ...string) int {
		cmd := exec.Command(command[0], command[1:]...)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
		if err := unix.SchedSetaffinity(cmd.Process.Pid, &one); err != nil {
			t.Fatal(err)
		}
		return cmd.Process.Pid
	}
	busy := []string{"sh", "-c", "while :; do :; done"}
	sleeping, stopped := start("sleep", "60"), start(busy...)
	if err := syscall.Kill(stopped, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "both processes rest", func() bool {
		first, _ := process.StatOf(sleeping)
		second, _ := process.StatOf(stopped)
		return first.State == "S" && second.State == "T"
	})
	a, b := start(busy...), start(busy...)
	waits := map[int]*threadWaits{sleeping: {}, stopped: {}, a: {}, b: {}}
	waited := func(pid int) time.Duration {
		d, err := waits[pid].read(func() ([]int, error) { return []int{pid}, nil })
		if err != nil {
			t.Fatal(err)
		}
		return d
	}
	idle := waited(sleeping) + waited(stopped)
	before := waited(a) + waited(b)
	stalltest.Until(t, "two busy processes on one processor have waited", func() bool {
		return waited(a)+waited(b)-before >= 150*time.Millisecond
	})
	if d := waited(sleeping) + waited(stopped) - idle; d > 5*time.Millisecond {
		t.Errorf("a process that sleeps and one that is stopped waited %s", d)
	}
}

// The waits of a server with many threads are measured, too. Otherwise its lock would be blamed for a late reply.
func TestWaitsOfMembers(t *testing.T) {
	t.Parallel()
	testtier.In(t, testtier.CI)
	c := up(t, cluster.Spec{Nodes: threeNodes("nats-server")})
	stalltest.Until(t, "each member has waited for a processor", func() bool {
		w, err := c.Waited()
		if err != nil {
			t.Fatal(err)
		}
		return min(w.Nodes["n1"], w.Nodes["n2"], w.Nodes["n3"]) > 0
	})
}
