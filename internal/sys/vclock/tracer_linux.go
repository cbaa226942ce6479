//go:build amd64 || arm64

package vclock

import (
	"cmp"
	"encoding/binary"
	"encoding/gob"
	"fmt"
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/sys/affinity"
	"lockchaos/internal/sys/tracee"
)

// tracer is the state of the tracer process. Only its main thread works.
type tracer struct {
	now       time.Duration // the monotonic time
	gap       time.Duration // see Clock.Thin
	pace      pace
	core      affinity.Core
	crowdedAt time.Time // when another program last took the core during a yield
	yields    bool      // see mayYield
	threads   map[int]*thread
	processes map[int]*process
	unclaimed map[int]bool // new threads that have stopped before their parent has reported them
	ports     map[int]bool // see Clock.Serves
	waits     int          // counts the timed waits, to order those with one deadline
	restless  *thread      // it was awake at the last look
	woken     *thread      // its timer was the last to end
	effect    bool         // a family was stirred since the last run
	asked     bool         // a request or the end of the input can be read
	busy      bool         // the last request has ended before all threads slept
	progress  progress
	trouble   string

	counterRate    uint64
	counterTrapped bool // a read of the counter has caused a fault
	vdso           tracee.VDSO
	user           tracee.User // see actAs
}

// trace answers requests until the standard input ends. It also serves the threads between two requests,
// because the caller talks to the programs then.
func trace(counterRate uint64) {
	tr := &tracer{now: uptime, core: affinity.Any, threads: map[int]*thread{}, processes: map[int]*process{}, unclaimed: map[int]bool{}, ports: map[int]bool{}}
	if err := listen(); err != nil {
		tr.fail("the tracer cannot wait for requests: %v", err)
	}
	vdso, err := tracee.ReadVDSO()
	if err != nil {
		tr.fail("the tracer cannot read the vDSO: %v", err)
	}
	tr.vdso, tr.counterRate = vdso, counterRate
	var reading *Reading
	for replies := gob.NewEncoder(rawFile(1)); ; {
		_ = replies.Encode(reply{tr.now, reading, tr.trouble, tr.busy, tr.counterTrapped}) // if the caller is gone, the input ends too
		tr.await()
		var r request
		if binary.Read(rawFile(0), binary.NativeEndian, &r) != nil {
			return
		}
		reading = tr.answer(r)
	}
}

func (tr *tracer) answer(r request) *Reading {
	p := tr.processes[int(r.Pid)]
	tr.busy = false
	switch {
	case r.Do == doAdvance:
		tr.run(r)
	case r.Do == doStart:
		tr.seize(int(r.Pid), r.Wall)
	case r.Do == doServe:
		tr.ports[int(r.Port)] = true
	case r.Do == doFollow:
		tr.pace = pace{rate: r.Rate, last: cmp.Or(tr.pace.last, time.Now())}
	case r.Do == doStand:
		tr.pace = pace{}
	case r.Do == doForget:
		tr.forgetTimers()
	case r.Do == doPin:
		tr.pin(affinity.Core(r.Core))
	case p == nil:
		tr.fail("the process %d has ended", r.Pid)
	case r.Do == doSkew:
		tr.setWall(p.family, r.Wall)
	case r.Do == doRead:
		monotonic, wall := p.readPair(p.timeAt)
		return &Reading{Wall: time.Unix(0, wall), Monotonic: time.Duration(monotonic), At: tr.pace.last}
	}
	return nil
}

// fail keeps the first reason why the clock is wrong.
func (tr *tracer) fail(format string, args ...any) {
	if tr.trouble == "" {
		tr.trouble = fmt.Sprintf(format, args...)
	}
}

func (tr *tracer) seize(pid int, wall time.Duration) {
	const options = unix.PTRACE_O_TRACESECCOMP | unix.PTRACE_O_EXITKILL | unix.PTRACE_O_TRACESYSGOOD | unix.PTRACE_O_TRACEEXEC |
		unix.PTRACE_O_TRACECLONE | unix.PTRACE_O_TRACEFORK | unix.PTRACE_O_TRACEVFORK
	tr.actAs(tracee.UserFor(pid))
	if err := tr.user.Seize(pid, options); err != nil {
		tr.fail("this machine forbids ptrace: %v", err)
		return
	}
	tr.addThread(tr.addProcess(pid, &family{wall: wall, stirred: true}), pid)
	tr.seat(pid)
}

// actAs must come before the tracer opens a file of a process in /proc, or reads its file syscall.
func (tr *tracer) actAs(user tracee.User) {
	if tr.user != user {
		tr.user = user
		user.Assume()
	}
}

// setWall makes the wall clock of a family jump. As in the kernel, a wait until a wall time follows it.
func (tr *tracer) setWall(f *family, wall time.Duration) {
	for _, t := range tr.threads {
		if t.family == f && t.wait != nil && t.wait.onWall {
			t.wait.deadline -= wall - f.wall
		}
	}
	f.wall = wall
	tr.showAll()
}

func (tr *tracer) showAll() {
	for _, p := range tr.processes {
		p.show(tr.now)
	}
}

// run lets the threads work, and moves the clock as long as they have no effect.
func (tr *tracer) run(r request) {
	tr.gap = r.Gap
	tr.progress = progress{}
	tr.findWoken()
	for tr.settle(r) && !tr.effect && tr.now < r.Until {
		tr.now = r.Until
		if t := tr.earliest(); t != nil {
			tr.now = min(tr.due(t), r.Until)
		}
		if p := tr.nextAlarm(); p != nil {
			tr.now = min(tr.now, p.alarm.deadline)
		}
		tr.showAll()
	}
	if tr.busy {
		return
	}
	tr.effect = false
	for _, p := range tr.processes {
		p.rested = p.used()
	}
}

func (tr *tracer) stir(f *family) { f.stirred, tr.effect = true, true }

// settle waits until all threads sleep and none is due, and reports whether that has happened. It wakes one
// thread at a time, so that the order repeats.
func (tr *tracer) settle(r request) bool {
	for pause := time.Duration(0); tr.trouble == "" && !tr.asked && !tr.busy; { // only the end of the input can come now
		if !tr.asleep() {
			pause = tr.letWork(pause)
			tr.checkSpin(r)
			continue
		}
		if tr.ring() {
			continue
		}
		t := tr.earliest()
		if t == nil || tr.due(t) > tr.now {
			return true
		}
		tr.charge(t)
		t.wake()
		tr.woken = t
		tr.serve(longestPause)
		pause = 0
	}
	return false
}

// ptrace sends a request. For a thread that is already traced, it fails only if the thread was killed.
func ptrace(request uintptr, id int, data uintptr) unix.Errno {
	_, _, errno := unix.RawSyscall6(unix.SYS_PTRACE, request, uintptr(id), 0, data, 0, 0)
	return errno
}
