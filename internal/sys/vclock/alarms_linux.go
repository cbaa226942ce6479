//go:build amd64 || arm64

package vclock

import (
	"time"

	"golang.org/x/sys/unix"
)

// alarm is the timer of a process that sends SIGALRM. The tracer keeps it in place of the kernel. PostgreSQL
// uses it for all its timeouts.
type alarm struct {
	deadline time.Duration // 0 if it is off
	interval time.Duration
}

// answerAlarm carries out a call that sets or reads the alarm. Timers of processor time stay with the kernel.
func (t *thread) answerAlarm(c call, now time.Duration) (result int64, answered bool) {
	old := t.alarm
	var left time.Duration
	if old.deadline != 0 {
		left = max(old.deadline-now, time.Microsecond)
	}
	switch {
	case c.number == sysAlarm:
		t.setAlarm(now, time.Duration(uint32(c.arguments[0]))*time.Second, 0)
		result = int64((left + time.Second - 1) / time.Second)
	case c.number == unix.SYS_SETITIMER && int32(c.arguments[0]) == unix.ITIMER_REAL:
		t.setAlarm(now, t.readTimeval(c.arguments[1]+timevalSize), t.readTimeval(c.arguments[1]))
		t.writeTimer(c.arguments[2], left, old.interval)
	case c.number == unix.SYS_GETITIMER && int32(c.arguments[0]) == unix.ITIMER_REAL:
		t.writeTimer(c.arguments[1], left, old.interval)
	default:
		return 0, false
	}
	return result, true
}

const timevalSize = 16

func (p *process) setAlarm(now, after, interval time.Duration) {
	p.alarm = alarm{}
	if after > 0 {
		p.alarm = alarm{deadline: now + after, interval: interval}
	}
}

func (p *process) readTimeval(at uint64) time.Duration {
	seconds, micros := p.readPair(at)
	return time.Duration(min(seconds, mostSeconds))*time.Second + time.Duration(micros)*time.Microsecond
}

// writeTimer fills a struct itimerval, unless its address is nil.
func (t *thread) writeTimer(at uint64, left, interval time.Duration) {
	if at != 0 {
		t.writeDuration(at, interval, time.Microsecond)
		t.writeDuration(at+timevalSize, left, time.Microsecond)
	}
}

// nextAlarm returns the process whose alarm comes first, or nil.
func (tr *tracer) nextAlarm() (first *process) {
	for _, p := range tr.processes {
		isEarlier := first == nil || p.alarm.deadline < first.alarm.deadline || p.alarm.deadline == first.alarm.deadline && p.pid < first.pid
		if p.alarm.deadline != 0 && isEarlier {
			first = p
		}
	}
	return first
}

// ring sends the signal of one alarm that is due, and reports whether there was one.
func (tr *tracer) ring() bool {
	p := tr.nextAlarm()
	if p == nil || p.alarm.deadline > tr.now {
		return false
	}
	p.setAlarm(tr.now, p.alarm.interval, p.alarm.interval)
	_ = unix.Kill(p.pid, unix.SIGALRM) // it may have ended
	tr.stir(p.family)
	return true
}
