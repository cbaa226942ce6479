package remedy

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// stallSyncs stops the thread that syncs the append-only file in the background, as a slow disk does. It returns a
// function that kills the server.
func stallSyncs(t *testing.T, s *server) (kill func()) {
	names, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/comm", s.process.Process.Pid))
	thread := 0
	for _, path := range names {
		if name, _ := os.ReadFile(path); strings.HasPrefix(string(name), "bio_aof") {
			thread, _ = strconv.Atoi(filepath.Base(filepath.Dir(path)))
		}
	}
	runtime.LockOSThread() // only the thread that traces can wait
	if err := syscall.PtraceAttach(thread); err != nil {
		t.Fatalf("stop the thread %d of the server: %v", thread, err)
	}
	wait := func() { _, _ = syscall.Wait4(thread, nil, syscall.WALL, nil) }
	wait()
	return func() {
		_ = s.process.Process.Kill()
		wait()
		runtime.UnlockOSThread()
	}
}

// Without the steps, this is the row "a server restarts" with its condition "with a slow disk".
func TestSyncEachWriteOnASlowDisk(t *testing.T) {
	withAndWithout(t, []Remedy{SyncEachWrite()}, func(t *testing.T, steps []Remedy) bool {
		g := newGroup(t, 0, 0, "appendonly yes", "appendfsync everysec")
		s := g.servers[0]
		lostOn := s.writes()
		follow(t, g, steps...)
		expectNoLoss(t, steps, lostOn(s))
		kill := stallSyncs(t, s)
		s.send("SET unsynced 1")
		if steps == nil {
			until(t, "a sync waits for the disk", func() bool { return s.number("INFO persistence", "aof_pending_bio_fsync") > 0 })
		}
		first := takes(t, s.Client, "lock", 0)
		kill()
		s.restart()
		expectNoLoss(t, steps, lostOn(s))
		return first && takes(t, s.Client, "lock", 0)
	})
}
