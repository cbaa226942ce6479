package servers

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// threads tells whether a host and its child processes have nothing left to do.
type threads struct {
	family []*tasks // empty while the host starts
	buf    [8 << 10]byte
}

// tasks has the open files of one process in /proc. To open them for each look would cost most of a search.
type tasks struct {
	pid   int
	dir   int            // /proc/PID/task
	stats map[string]int // the file stat of each thread, by its ID
	last  string         // the thread that ran at the last look
	stale bool           // a thread has ended since the directory was read
}

// find begins to watch a process and its descendants.
func (t *threads) find(pid int) {
	t.close()
	t.add(pid)
}

func (t *threads) add(pid int) {
	path := fmt.Sprintf("/proc/%d/task/", pid)
	dir, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil { // the process has ended
		return
	}
	p := &tasks{pid: pid, dir: dir, stats: map[string]int{}}
	t.family = append(t.family, p)
	p.list(t.buf[:])
	for id := range p.stats {
		children, _ := os.ReadFile(path + id + "/children") // the thread may have ended
		for word := range strings.FieldsSeq(string(children)) {
			if child, err := strconv.Atoi(word); err == nil {
				t.add(child)
			}
		}
	}
}

func (t *threads) close() {
	for _, p := range t.family {
		for _, fd := range p.stats {
			_ = unix.Close(fd)
		}
		_ = unix.Close(p.dir)
	}
	t.family = nil
}

// asleep reports whether all threads slept at one instant. A scan alone is not enough: a thread can wake
// another that the scan has passed. So no thread may have used a processor meanwhile.
func (t *threads) asleep() bool {
	before := t.used()
	for _, p := range t.family {
		if !p.asleep(t.buf[:]) {
			return false
		}
	}
	return t.used() == before
}

// used returns the processor time of all threads, in nanoseconds.
func (t *threads) used() (sum int64) {
	const schedulerClock = 2
	for _, p := range t.family {
		var ts unix.Timespec
		_ = unix.ClockGettime(int32(^p.pid<<3|schedulerClock), &ts) // as clock_getcpuclockid(3); a process that has ended counts 0
		sum += ts.Nano()
	}
	return sum
}

func (p *tasks) asleep(buf []byte) bool {
	const dots = 2 // a directory has one link for each thread, and two more
	var dir unix.Stat_t
	if unix.Fstat(p.dir, &dir) != nil || p.stale || int(dir.Nlink)-dots != len(p.stats) {
		p.list(buf)
	}
	if _, known := p.stats[p.last]; known && !p.sleeps(p.last, buf) { // most looks end here
		return false
	}
	for id := range p.stats {
		if !p.sleeps(id, buf) {
			p.last = id
			return false
		}
	}
	return true
}

// sleeps reports whether one thread sleeps. A thread that has ended may have woken another.
func (p *tasks) sleeps(id string, buf []byte) bool {
	n, err := unix.Pread(p.stats[id], buf, 0)
	if err != nil || n == 0 {
		_ = unix.Close(p.stats[id])
		delete(p.stats, id)
		p.stale = true
		return false
	}
	state := buf[bytes.LastIndexByte(buf[:n], ')')+2] // it follows the name of the thread
	return state != 'R' && state != 'D'
}

// list opens the files of new threads.
func (p *tasks) list(buf []byte) {
	p.stale = false
	_, _ = unix.Seek(p.dir, 0, 0)
	for n, _ := unix.ReadDirent(p.dir, buf); n > 0; n, _ = unix.ReadDirent(p.dir, buf) {
		_, _, ids := unix.ParseDirent(buf[:n], -1, nil)
		for _, id := range ids {
			if _, known := p.stats[id]; known {
				continue
			}
			if fd, err := unix.Openat(p.dir, id+"/stat", unix.O_RDONLY|unix.O_CLOEXEC, 0); err == nil {
				p.stats[id] = fd
			}
		}
	}
}

// yield lets a host finish its last instructions. time.Sleep would take a millisecond.
func yield() { _ = unix.Nanosleep(&unix.Timespec{Nsec: 20_000}, nil) }
