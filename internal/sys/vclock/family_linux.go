//go:build amd64 || arm64

package vclock

import (
	"encoding/binary"
	"fmt"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/sys/tracee"
)

// family is a command with its descendants.
type family struct {
	wall    time.Duration // its wall clock at the monotonic time 0
	stirred bool          // a thread may have woken since all were seen asleep
}

// process is a traced process. Its methods have no effect if it was killed.
type process struct {
	*family
	pid    int
	user   tracee.User
	memory int           // the open file /proc/PID/mem
	timeAt uint64        // the address of its clocks; 0 while it is a launcher
	rested time.Duration // its processor time when it last slept
	alarm  alarm

	inputIsChannel bool
}

type thread struct {
	*process
	id            int
	stat, syscall int // its open files in /proc

	wait        *wait // the timed wait that it is in, or nil
	interrupted *wait // the last one that a signal has ended
	turns       turns
	strain      strain
	followed    bool // it stops at each call, see tracer.watch
	deaf        bool // it last slept in a call that no input can end
}

func (tr *tracer) addProcess(pid int, f *family) *process {
	p := &process{family: f, pid: pid, user: tracee.UserFor(pid)}
	tr.actAs(p.user)
	p.memory = tr.open(fmt.Sprintf("/proc/%d/mem", pid), unix.O_RDWR)
	tr.processes[pid] = p
	return p
}

func (tr *tracer) addThread(p *process, id int) *thread {
	t := &thread{process: p, id: id}
	tr.actAs(p.user)
	t.stat = tr.open(fmt.Sprintf("/proc/%d/task/%d/stat", p.pid, id), unix.O_RDONLY)
	t.syscall = tr.open(fmt.Sprintf("/proc/%d/task/%d/syscall", p.pid, id), unix.O_RDONLY)
	if t.stat >= 0 && t.syscall < 0 {
		tr.fail("this kernel has no /proc/PID/syscall")
	}
	tr.threads[id] = t
	return t
}

func (tr *tracer) open(path string, mode int) int {
	fd, err := unix.Open(path, mode, 0)
	if killed := err == unix.ENOENT || err == unix.ESRCH; err != nil && !killed {
		tr.fail("the tracer cannot open %s: %v", path, err)
	}
	return fd
}

// remove forgets a thread. The kernel reports the end of a first thread after those of all others.
func (tr *tracer) remove(id int) {
	if t := tr.threads[id]; t != nil {
		_, _ = unix.Close(t.stat), unix.Close(t.syscall)
		tr.stir(t.family)
	}
	if p := tr.processes[id]; p != nil {
		_ = unix.Close(p.memory)
	}
	delete(tr.threads, id)
	delete(tr.processes, id)
	delete(tr.unclaimed, id)
	tr.restless = nil
}

// claimChild adds the thread or the process that a thread has just made.
func (tr *tracer) claimChild(parent *thread) {
	id, p := int(parent.message()), parent.process
	if id == 0 || unix.Kill(id, 0) != nil { // one of the two was killed
		return
	}
	if isThread := unix.Tgkill(p.pid, id, 0) == nil; !isThread {
		p = tr.addProcess(id, parent.family)
		p.timeAt = parent.timeAt
		p.show(tr.now)
	}
	tr.addThread(p, id)
	if tr.unclaimed[id] {
		delete(tr.unclaimed, id)
		ptrace(unix.PTRACE_CONT, id, 0)
	}
}

// execed replaces a process that has begun a new program, and returns its only thread.
func (tr *tracer) execed(old *process) *thread {
	for id, t := range tr.threads {
		if t.process == old {
			tr.remove(id)
		}
	}
	p := tr.addProcess(old.pid, old.family)
	p.alarm = old.alarm
	timeAt, err := tr.vdso.Patch(p.pid, clocks)
	if err == nil {
		err = p.markCounterReads()
	}
	if err != nil {
		tr.fail("the clocks of %s cannot be replaced: %v", p.name(), err)
	}
	p.timeAt = uint64(timeAt)
	p.show(tr.now)
	return tr.addThread(p, p.pid)
}

func (p *process) launching() bool { return p.timeAt == 0 }

func (p *process) name() string {
	name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", p.pid))
	return strings.TrimSpace(string(name))
}

// read returns size bytes of memory. Those that cannot be read are zero.
func (p *process) read(at uint64, size int) []byte {
	b := make([]byte, size)
	_, _ = rawFile(p.memory).move(unix.SYS_PREAD64, b, at)
	return b
}

func (p *process) write(at uint64, b []byte) error {
	_, err := rawFile(p.memory).move(unix.SYS_PWRITE64, b, at)
	return err
}

// readPair returns two words, such as a struct timespec.
func (p *process) readPair(at uint64) (first, second int64) {
	b := p.read(at, 16)
	return int64(binary.NativeEndian.Uint64(b)), int64(binary.NativeEndian.Uint64(b[8:]))
}

func (p *process) writePair(at uint64, first, second int64) {
	b := binary.NativeEndian.AppendUint64(make([]byte, 0, 16), uint64(first))
	_ = p.write(at, binary.NativeEndian.AppendUint64(b, uint64(second)))
}

// wordsSize is that of the two clocks in the vDSO.
const wordsSize = 16

// show sets the clocks of the process.
func (p *process) show(now time.Duration) {
	if !p.launching() {
		p.writePair(p.timeAt, int64(now), int64(now+p.wall))
	}
}
