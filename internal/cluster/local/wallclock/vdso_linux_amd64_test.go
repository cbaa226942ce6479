package wallclock

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/sys/tracee"
	"lockchaos/internal/testkit/testtier"
)

// clocks prints the seconds of each clock, once at its start and once for each line of its input.
const clocks = `
import ctypes, sys, time
libc = ctypes.CDLL(None)
libc.time.restype = ctypes.c_long
while True:
    tv, stored = (ctypes.c_long * 2)(), ctypes.c_long()
    libc.gettimeofday(tv, None)
    libc.time(ctypes.byref(stored))
    print(int(time.monotonic()), int(time.time()), int(time.clock_gettime(5)), tv[0], libc.time(None), stored.value, flush=True)
    if not sys.stdin.readline():
        break
`

// Each way to read the wall clock shows the offset, and the monotonic clock does not.
func TestShift(t *testing.T) {
	testtier.Needs(t, testtier.Python)
	cmd := exec.CommandContext(t.Context(), "python3", "-c", clocks)
	in, _ := cmd.StdinPipe()
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer cmd.Wait()
	defer in.Close()
	lines := bufio.NewReader(out)
	read := func() (monotonic int64, walls [5]int64) {
		if _, err := fmt.Fscanln(lines, &monotonic, &walls[0], &walls[1], &walls[2], &walls[3], &walls[4]); err != nil {
			t.Fatal(err)
		}
		return monotonic, walls
	}
	first, _ := read()
	for _, ahead := range []time.Duration{48 * time.Hour, -48*time.Hour - 999*time.Millisecond, 0} {
		if err := shift(cmd.Process.Pid, ahead); err != nil { // the child reads no clock until it gets a line
			t.Fatal(err)
		}
		from := time.Now().Add(ahead).Unix()
		fmt.Fprintln(in)
		monotonic, walls := read()
		to := time.Now().Add(ahead).Unix()
		for i, wall := range walls {
			if wall < from-1 || wall > to+1 {
				t.Errorf("ahead by %s: clock %d shows %d, expected %d to %d", ahead, i, wall, from, to)
			}
		}
		if passed := time.Duration(monotonic-first) * time.Second; passed < 0 || passed > 24*time.Hour {
			t.Errorf("ahead by %s: the monotonic clock has moved by %s", ahead, passed)
		}
	}
}

// The write acts like a kernel with PROC_MEM_FORCE_PTRACE. The server must survive its tracer, and stay paused.
func TestKernelThatDemandsATracer(t *testing.T) {
	spawner := process.NewSpawner(func(*process.Process) error { return nil })
	defer spawner.Close()
	server, err := spawner.Spawn("server", exec.Command("sleep", "1000"))
	if err != nil {
		t.Fatal(err)
	}
	defer server.End()
	tracedBy := func(id int) bool {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", server.Pid))
		return strings.Contains(string(status), fmt.Sprintf("TracerPid:\t%d\n", id))
	}
	_, errPause := server.Pause(t.Context())
	errWrite := tracee.WithAccess(server.Pid, func() error {
		if !tracedBy(syscall.Gettid()) {
			return syscall.EIO
		}
		time.Sleep(50 * time.Millisecond) // the parent sees the stop meanwhile
		return nil
	})
	_, errStopped := server.AwaitStopped(t.Context())
	_, errResume := server.Resume(t.Context())
	if errPause != nil || errWrite != nil || errStopped != nil || errResume != nil || !tracedBy(0) {
		t.Error(errPause, errWrite, errStopped, errResume, tracedBy(0))
	}
}
