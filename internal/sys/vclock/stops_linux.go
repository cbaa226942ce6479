//go:build amd64 || arm64

package vclock

import "golang.org/x/sys/unix"

// handle lets a thread go on after a stop, or notes its end.
func (tr *tracer) handle(id int, status unix.WaitStatus) {
	t := tr.threads[id]
	switch {
	case !status.Stopped():
		tr.remove(id)
		return
	case t == nil:
		tr.unclaimed[id] = true
		return
	}
	var deliver unix.Signal
	quiet := false // the thread has woken no other since its last stop
	switch event, signal := int(status>>16), status.StopSignal(); {
	case event == unix.PTRACE_EVENT_SECCOMP:
		quiet = t.wait != nil // watch has seen this call
		tr.enterCall(t)
	case signal == unix.SIGTRAP|0x80:
		quiet = tr.watch(t)
	case event == unix.PTRACE_EVENT_EXEC:
		t = tr.execed(t.process)
	case event == unix.PTRACE_EVENT_CLONE, event == unix.PTRACE_EVENT_FORK, event == unix.PTRACE_EVENT_VFORK:
		tr.claimChild(t)
	case event == unix.PTRACE_EVENT_STOP && signal != unix.SIGTRAP && tr.follows():
		ptrace(unix.PTRACE_LISTEN, id, 0) // it stays stopped until SIGCONT
		return
	case event == unix.PTRACE_EVENT_STOP && signal != unix.SIGTRAP:
		tr.fail("%s was stopped by %s", t.name(), unix.SignalName(signal))
	case event == 0 && (signal == unix.SIGSEGV || signal == unix.SIGILL) && tr.answerCounter(t):
		quiet = t.followed // it has made no call
	case event == 0:
		deliver = signal
	}
	if !quiet {
		tr.stir(t.family)
	}
	t.deaf = false
	tr.restless = t
	if t.wait != nil || t.followed {
		ptrace(unix.PTRACE_SYSCALL, id, uintptr(deliver)) // it stops at the next entry or exit of a call
	} else {
		ptrace(unix.PTRACE_CONT, id, uintptr(deliver))
	}
}

// watch handles the entry or the exit of a call, and reports whether the thread has woken nobody. Most
// timers find nothing to do, and their thread waits again at once. To see that saves a scan of all threads.
func (tr *tracer) watch(t *thread) (quiet bool) {
	if w := t.wait; w != nil {
		t.leaveWait(tr.now)
		t.followed = w.over
		return w.over
	}
	c, _ := t.registers()
	entering := c.isAtEntry()
	wakes := c.number == unix.SYS_FUTEX && c.arguments[1]&futexOperation == futexWake
	if wakes && (entering || c.result == 0) { // glibc does this after each wait for a condition
		return true
	}
	t.followed = false
	if _, timed := timedCalls[c.number]; timed && entering {
		tr.enterCall(t)
	}
	return t.wait != nil
}

// enterCall handles a call that may wait or leak.
func (tr *tracer) enterCall(t *thread) {
	c, alive := t.registers()
	if !alive || t.launching() {
		return
	}
	if leak := tr.leak(t, &c); leak != "" {
		tr.fail("%s %s", t.name(), leak)
		return
	}
	answered := t.answerCall(c, tr.now)
	if !answered && t.wait == nil {
		tr.waits++
		t.enterWait(c, tr.now, tr.waits)
	}
}
