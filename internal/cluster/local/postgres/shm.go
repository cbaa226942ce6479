package postgres

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"lockchaos/internal/cluster/local/process"
)

// initdb runs servers without our settings. They use POSIX shared memory, which remains if they are
// killed. Its names are random, so we list them in a file while the servers run.

const (
	posixShared = "/dev/shm/PostgreSQL."
	// PosixList is the name of the file that lists the shared memory, one name on each line. It is
	// in the work directory.
	PosixList = "postgres-shm"
	posixTick = 10 * time.Millisecond // finding the names takes 1 or 2 ms
)

// notePosix adds the shared memory of the processes to the list in the work directory.
func notePosix(work string, pids []int) error {
	path := filepath.Join(work, PosixList)
	known, err := ReadPosix(path)
	if err != nil {
		return err
	}
	var b strings.Builder
	for _, pid := range pids {
		for _, name := range PosixOf(pid) {
			if !slices.Contains(known, name) {
				known = append(known, name)
				b.WriteString(name + "\n")
			}
		}
	}
	if b.Len() == 0 {
		return nil
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(b.String())
	return errors.Join(err, f.Close())
}

// PosixOf returns the names of the shared memory that a process uses. A process opens the memory
// before it maps it, so open files count, too.
func PosixOf(pid int) []string {
	var found []string
	maps, _ := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid)) // an error means that the process has ended
	for line := range strings.Lines(string(maps)) {
		if i := strings.Index(line, posixShared); i >= 0 {
			found = append(found, strings.TrimSpace(line[i:]))
		}
	}
	fds, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid)) // the pattern is well formed
	for _, fd := range fds {
		if name, err := os.Readlink(fd); err == nil && strings.HasPrefix(name, posixShared) {
			found = append(found, name)
		}
	}
	return slices.DeleteFunc(found, func(name string) bool { return !isPosix(name) })
}

// isPosix reports whether a text is a complete name of shared memory. It is false for removed
// memory, which has the suffix "(deleted)".
func isPosix(name string) bool {
	number, ok := strings.CutPrefix(name, posixShared)
	return ok && number != "" && strings.Trim(number, "0123456789") == ""
}

// ReadPosix reads the complete lines of the list. A harness that was killed may leave an incomplete
// last line.
func ReadPosix(path string) ([]string, error) {
	b, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var list []string
	for line := range strings.Lines(string(b)) {
		if name, whole := strings.CutSuffix(line, "\n"); whole && isPosix(name) {
			list = append(list, name)
		}
	}
	return list, nil
}

// releasePosix removes the shared memory that is listed in the work directory, and the list. Before
// that, it waits until all servers in dir have ended.
func releasePosix(work, dir string) error {
	path := filepath.Join(work, PosixList)
	list, err := ReadPosix(path)
	if err != nil || len(list) == 0 {
		return err
	}
	const longest = 2 * time.Second
	ctx, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()
	if err := process.Poll(ctx, func() (bool, error) { return len(Servers(dir)) == 0, nil }); err != nil {
		return fmt.Errorf("the shared memory of the servers in %s remains, because the servers have not ended: %w", dir, err)
	}
	var all error
	for _, name := range list {
		if err := os.Remove(name); !errors.Is(err, fs.ErrNotExist) {
			all = errors.Join(all, err)
		}
	}
	return errors.Join(all, os.Remove(path))
}

// killGroup lists the shared memory of a process group, and kills the group. It stops the group
// first, so that no memory is created after the listing. This may fail for a process in vfork, which
// waits for its stopped child. The error is ignored, because such a process has no shared memory.
func killGroup(work string, p *process.Process) error {
	const longest = time.Second
	ctx, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()
	_, _ = p.Pause(ctx)
	return errors.Join(noteGroupPosix(work, p), p.End())
}

// noteGroupPosix lists the shared memory of a process and its descendants. initdb starts its
// descendants in its own process group.
func noteGroupPosix(work string, p *process.Process) error {
	p.Mu.Lock() // without the lock, the process could end, and another group could get its pid
	defer p.Mu.Unlock()
	if p.Reaped {
		return nil
	}
	pids, err := process.GroupOf(p.Pid)
	if err != nil {
		return err
	}
	return notePosix(work, pids)
}

// NoteServers stops the servers in the directory and lists their shared memory.
func NoteServers(dir string) error {
	list := Servers(dir)
	var pids []int
	for _, e := range list {
		if e.Signal(syscall.SIGSTOP) {
			pids = append(pids, e.PID)
		}
	}
	const longest = time.Second
	ctx, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()
	err := process.Poll(ctx, func() (bool, error) {
		states, err := process.ThreadStates(pids)
		moving := slices.ContainsFunc(states, func(st string) bool { return !strings.Contains("TtZX", st) })
		return !moving, err
	})
	return errors.Join(err, notePosix(dir, pids))
}
