package local

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strconv"
	"syscall"
	"time"

	"lockchaos/cluster"
	"lockchaos/cluster/local/process"
)

var _ cluster.Scheduling = (*Cluster)(nil)

// Waited returns how long hosts and nodes have waited for a processor.
//
// For a Redis server, only the first thread counts, because it answers. If a server has one process
// for each connection, all processes count. For a host, only the thread with the longest wait
// counts, because its threads wait at the same time.
//
// Waited also returns an error if a link had too few files, ports or memory.
func (c *Cluster) Waited() (cluster.Waits, error) {
	w := cluster.Waits{Hosts: map[string]time.Duration{}, Nodes: map[string]time.Duration{}}
	c.mu.Lock()
	hosts := slices.Collect(maps.Values(c.hosts))
	c.mu.Unlock()
	var all error
	for _, h := range hosts {
		d, err := h.waited()
		w.Hosts[h.name], all = d, errors.Join(all, err)
	}
	for _, l := range c.links {
		all = errors.Join(all, l.Shortage())
	}
	for _, n := range c.group.Nodes {
		var pids []int
		switch s := n.Server.(type) {
		case interface{ PID() int }:
			if pid := s.PID(); pid != 0 {
				pids = []int{pid}
			}
		case interface{ Processes() ([]int, error) }:
			list, err := c.families[n.Name].list(s.Processes)
			pids, all = list, errors.Join(all, err)
		}
		for _, pid := range pids {
			d, err := runDelay(fmt.Sprintf("/proc/%d/schedstat", pid))
			w.Nodes[n.Name], all = w.Nodes[n.Name]+d, errors.Join(all, err)
		}
	}
	return w, all
}

// DeadServer returns an error if a server has ended, and no fault has ended it. It leaves out PostgreSQL, whose
// faults signal its processes directly.
func (c *Cluster) DeadServer() error {
	for _, n := range c.group.Nodes {
		if s, ok := n.Server.(interface{ Died() string }); ok && n.Kind != cluster.KindPostgres {
			if how := s.Died(); how != "" {
				return fmt.Errorf("the server %s died (%s), and no fault of chaos did that", n.Name, how)
			}
		}
	}
	return nil
}

// processList is the list of processes of one server or host. It may be up to a second old.
type processList struct {
	pids   []int
	listed time.Time
}

// list returns the processes. It does not call find each time, because find takes a millisecond.
func (f *processList) list(find func() ([]int, error)) ([]int, error) {
	const fresh = time.Second
	if time.Since(f.listed) <= fresh {
		return f.pids, nil
	}
	pids, err := find()
	if err != nil {
		return nil, err
	}
	f.pids, f.listed = pids, time.Now()
	return pids, nil
}

// waited returns the longest wait of a thread in the host, or in the processes that it has started.
func (h *hostProc) waited() (time.Duration, error) {
	most, err := h.longestWait(h.proc.Pid)
	if !h.hasChildren || err != nil {
		return most, err
	}
	pids, err := h.family.list(func() ([]int, error) { return process.GroupOf(h.proc.Pid) })
	for _, pid := range pids {
		if pid != h.proc.Pid && err == nil {
			var d time.Duration
			d, err = h.longestWait(pid)
			most = max(most, d)
		}
	}
	return most, err
}

// longestWait finds a new thread within a second, and its wait then counts from its start.
func (h *hostProc) longestWait(pid int) (most time.Duration, err error) {
	if h.threads[pid] == nil {
		h.threads[pid] = new(processList)
	}
	threads, err := h.threads[pid].list(func() ([]int, error) { return threadsOf(pid) })
	for _, thread := range threads {
		d, err := runDelay(fmt.Sprintf("/proc/%d/task/%d/schedstat", pid, thread))
		if err != nil {
			return 0, err
		}
		most = max(most, d)
	}
	return most, err
}

func threadsOf(pid int) (threads []int, err error) {
	entries, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	if isGone(err) {
		return nil, nil
	}
	for _, e := range entries {
		id, _ := strconv.Atoi(e.Name()) // each name is a number
		threads = append(threads, id)
	}
	return threads, err
}

// readBeginning makes three system calls. os.ReadFile makes ten, and a run reads hundreds of files a second.
func readBeginning(path string, room []byte) ([]byte, error) {
	fd, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: path, Err: err}
	}
	defer syscall.Close(fd)
	n, err := syscall.Read(fd, room)
	if err != nil {
		return nil, &fs.PathError{Op: "read", Path: path, Err: err}
	}
	return room[:n], nil
}

// isGone reports whether a file is missing because its process or thread has ended.
func isGone(err error) bool { return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ESRCH) }

// runDelay returns the wait from a schedstat file: the second field, in nanoseconds. It is 0 if the
// process or thread has ended.
func runDelay(path string) (time.Duration, error) {
	var room [64]byte
	b, err := readBeginning(path, room[:])
	if isGone(err) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	f := bytes.Fields(b)
	if len(f) < 2 {
		return 0, fmt.Errorf("%s: %q has no second field", path, b)
	}
	ns, err := strconv.ParseInt(string(f[1]), 10, 64)
	return time.Duration(ns), err
}
