// Package pauses measures how long the machine keeps a ready process from running.
package pauses

import (
	"context"
	"io/fs"
	"path"
	"runtime"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/sys/cgroup"
)

// tick is the time between two measurements. A pause can be up to one tick longer than the measured
// time.
const tick = time.Millisecond

// Measure sleeps repeatedly until the context ends. Each time, it measures how much too late it
// woke up. It returns the delays that are not shorter than minPause.
func Measure(ctx context.Context, minPause time.Duration) []time.Duration {
	runtime.LockOSThread() // other goroutines must not delay this one
	defer runtime.UnlockOSThread()
	var all []time.Duration
	for ctx.Err() == nil {
		start := time.Now()
		time.Sleep(tick)
		if late := time.Since(start) - tick; late >= minPause {
			all = append(all, late)
		}
	}
	return all
}

// Throttling says how often a CPU limit has stopped the container, and for how long in total.
type Throttling struct {
	Times int
	Time  time.Duration
}

// Throttled adds up the throttling of this process's control group and of the groups above it, because each counts
// only its own limit. It returns false if the kernel does not report it. root is the root of the file system.
func Throttled(root fs.FS) (sum Throttling, reported bool) {
	for _, dir := range cgroup.Dirs(root, "cpu") {
		stat, _ := fs.ReadFile(root, path.Join(dir, "cpu.stat")) // a container does not see all groups
		if t, ok := parse(string(stat)); ok {
			sum, reported = Throttling{sum.Times + t.Times, sum.Time + t.Time}, true
		}
	}
	return sum, reported
}

func parse(stat string) (t Throttling, ok bool) {
	for _, line := range strings.Split(stat, "\n") {
		name, value, _ := strings.Cut(line, " ")
		n, err := strconv.Atoi(value)
		if err != nil {
			continue
		}
		switch name {
		case "nr_throttled":
			t.Times, ok = n, true
		case "throttled_usec": // cgroup version 2
			t.Time = time.Duration(n) * time.Microsecond
		case "throttled_time": // cgroup version 1
			t.Time = time.Duration(n)
		}
	}
	return t, ok
}
