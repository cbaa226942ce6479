package process

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// readStat reads /proc/PID/stat.
func readStat(path string) (ProcStat, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return ProcStat{}, err
	}
	// The second field is the command in parentheses, with any characters in it.
	s := string(b)
	f := strings.Fields(s[strings.LastIndexByte(s, ')')+1:])
	if len(f) < 20 {
		return ProcStat{}, fmt.Errorf("%s: it has %d fields, expected at least 20", path, len(f))
	}
	parent, errParent := strconv.Atoi(f[1])
	group, errGroup := strconv.Atoi(f[2])
	start, errStart := strconv.ParseUint(f[19], 10, 64)
	if err := cmp.Or(errParent, errGroup, errStart); err != nil {
		return ProcStat{}, fmt.Errorf("%s: %w", path, err)
	}
	return ProcStat{State: f[0], parent: parent, Group: group, Start: start}, nil
}

// StatOf returns the state of a process.
func StatOf(pid int) (ProcStat, error) { return readStat(fmt.Sprintf("/proc/%d/stat", pid)) }

func processes() (pids []int, err error) {
	dir, err := os.Open("/proc")
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	names, err := dir.Readdirnames(0)
	for _, name := range names {
		if pid, err := strconv.Atoi(name); err == nil {
			pids = append(pids, pid)
		}
	}
	return pids, err
}

// ThreadStates returns the states of all threads of some processes, such as "T" or "S".
func ThreadStates(pids []int) ([]string, error) {
	var states []string
	for _, pid := range pids {
		paths, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
		if err != nil {
			return nil, err
		}
		for _, path := range paths {
			st, err := readStat(path)
			if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ESRCH) {
				continue // the thread has ended
			}
			if err != nil {
				return nil, err
			}
			states = append(states, st.State)
		}
	}
	return states, nil
}

// BootID identifies the current boot of the machine.
func BootID() string {
	b, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return "unknown"
	}
	return strings.TrimSpace(string(b))
}

// awaitEnd waits until a child has ended, without reaping it. The kernel also reports a stop while package wallclock
// traces the child.
func awaitEnd(pid int) {
	const trapped = 4 // CLD_TRAPPED
	for {
		var info unix.Siginfo
		err := unix.Waitid(unix.P_PID, pid, &info, unix.WEXITED|unix.WNOWAIT, nil)
		if info.Code != trapped && !errors.Is(err, unix.EINTR) {
			return
		}
	}
}
