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

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/postgres"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/redisserver"
	"lockchaos/internal/cluster/local/service"
)

var _ cluster.Scheduling = (*Cluster)(nil)

// Waited returns how long hosts and nodes have waited for a processor.
//
// For a Redis server, only the first thread counts, because it answers. If a server has one process
// for each connection, all processes count. For other servers and for hosts, see threadWaits.
//
// Waited also returns an error if a link had too few files, ports or memory.
func (c *Cluster) Waited() (cluster.Waits, error) {
	w := cluster.Waits{Hosts: map[string]time.Duration{}, Nodes: map[string]time.Duration{}}
	c.mu.Lock()
	hosts := slices.Collect(maps.Values(c.hosts))
	c.mu.Unlock()
	var all error
	for _, h := range hosts {
		d, err := h.threads.read(h.processes)
		w.Hosts[h.name], all = d, errors.Join(all, err)
	}
	for _, l := range c.links {
		all = errors.Join(all, l.Shortage())
	}
	for _, n := range c.group.Nodes {
		var pids []int
		switch s := n.Server.(type) {
		case *redisserver.Node:
			pids = s.PIDs()
		case *postgres.Node:
			list, err := c.families[n.Name].processes.list(s.Processes)
			pids, all = list, errors.Join(all, err)
		case service.Threaded:
			d, err := c.families[n.Name].threads.read(func() ([]int, error) { return s.PIDs(), nil })
			w.Nodes[n.Name], all = d, errors.Join(all, err)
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

// fresh is how long a list of processes or threads is used.
const fresh = time.Second

// family holds what Waited knows about the processes of one server.
type family struct {
	processes processList
	threads   threadWaits
}

// processList is the list of processes of one server.
type processList struct {
	pids   []int
	listed time.Time
}

// list returns the processes. It does not call find each time, because find takes a millisecond.
func (f *processList) list(find func() ([]int, error)) ([]int, error) {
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

// processes returns the host, and the processes that it has started.
func (h *hostProc) processes() ([]int, error) {
	if h.hasChildren {
		return process.GroupOf(h.proc.Pid)
	}
	return []int{h.proc.Pid}, nil
}

// threadWaits measures the wait of a program with several threads. They wait at the same time, so only the longest
// wait of each period counts. Without periods, a thread that waited much at the start would hide all later waits.
type threadWaits struct {
	earlier, longest time.Duration // of all earlier periods, and of this one
	began            time.Time
	before           map[int]map[int]time.Duration // by process and thread: the wait before this period
}

// read returns the wait so far. It calls find once in each period.
func (w *threadWaits) read(find func() ([]int, error)) (time.Duration, error) {
	isOver := time.Since(w.began) > fresh
	pids := slices.Collect(maps.Keys(w.before))
	var err error
	if isOver {
		if pids, err = find(); err != nil {
			return 0, err
		}
	}
	now := map[int]map[int]time.Duration{}
	for _, pid := range pids {
		before, isKnown := w.before[pid] // the start of a new process delays no reply
		threads := slices.Collect(maps.Keys(before))
		if isOver {
			if threads, err = threadsOf(pid); err != nil {
				return 0, err
			}
		}
		now[pid] = map[int]time.Duration{}
		for _, thread := range threads {
			if now[pid][thread], err = runDelay(fmt.Sprintf("/proc/%d/task/%d/schedstat", pid, thread)); err != nil {
				return 0, err
			}
			if isKnown {
				w.longest = max(w.longest, now[pid][thread]-before[thread])
			}
		}
	}
	if isOver {
		*w = threadWaits{earlier: w.earlier + w.longest, began: time.Now(), before: now}
	}
	return w.earlier + w.longest, nil
}

// threadsOf leaves out the compilers of a JVM, because no other thread waits for them.
func threadsOf(pid int) (threads []int, err error) {
	entries, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	if isGone(err) {
		return nil, nil
	}
	for _, e := range entries {
		var room [16]byte
		name, _ := readBeginning(fmt.Sprintf("/proc/%d/task/%s/comm", pid, e.Name()), room[:]) // the thread may have ended
		if bytes.Contains(name, []byte(" CompilerThre")) {
			continue
		}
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
