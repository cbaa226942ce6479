//go:build amd64 || arm64

package vclock

import (
	"encoding/binary"
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/sys/seccomp"
)

// answers has the calls that the tracer answers in place of the kernel. A function may leave a call to the kernel.
var answers = map[uint64]func(t *thread, c call, now time.Duration) (result int64, answered bool){
	unix.SYS_CLOCK_GETTIME: (*thread).answerClockGettime,
	unix.SYS_GETTIMEOFDAY:  (*thread).answerGettimeofday,
	sysTime:                (*thread).answerTime,

	sysAlarm:           (*thread).answerAlarm,
	unix.SYS_SETITIMER: (*thread).answerAlarm,
	unix.SYS_GETITIMER: (*thread).answerAlarm,

	unix.SYS_IO_URING_SETUP: refuse,
	unix.SYS_FUTEX_WAITV:    refuse,
	unix.SYS_FUTEX_WAIT:     refuse,
}

func answerRules() (rules []seccomp.Rule) {
	for number := range answers {
		rules = append(rules, seccomp.Always(uint32(number)))
	}
	return rules
}

// answerCall reports whether the tracer has carried out a call.
func (t *thread) answerCall(c call, now time.Duration) bool {
	answer := answers[c.number]
	if answer == nil {
		return false
	}
	result, answered := answer(t, c, now)
	if answered {
		c.number = noCall // the kernel skips it
		t.endCall(c, result)
	}
	return answered
}

// refuse answers as an older kernel does. The program then falls back to a call that the clock covers, such as epoll.
func refuse(*thread, call, time.Duration) (int64, bool) { return -int64(unix.ENOSYS), true }

func (t *thread) answerClockGettime(c call, now time.Duration) (int64, bool) {
	switch int32(c.arguments[0]) {
	case unix.CLOCK_REALTIME, unix.CLOCK_REALTIME_COARSE, unix.CLOCK_REALTIME_ALARM, unix.CLOCK_TAI:
		now += t.wall
	case unix.CLOCK_MONOTONIC, unix.CLOCK_MONOTONIC_COARSE, unix.CLOCK_MONOTONIC_RAW, unix.CLOCK_BOOTTIME, unix.CLOCK_BOOTTIME_ALARM:
	default: // it counts processor time
		return 0, false
	}
	t.writeDuration(c.arguments[1], now, time.Nanosecond)
	return 0, true
}

// In the next two, a write to a nil pointer fails, and so does no harm.

func (t *thread) answerGettimeofday(c call, now time.Duration) (int64, bool) {
	const timezoneSize = 8
	t.writeDuration(c.arguments[0], now+t.wall, time.Microsecond)
	_ = t.write(c.arguments[1], make([]byte, timezoneSize))
	return 0, true
}

func (t *thread) answerTime(c call, now time.Duration) (int64, bool) {
	seconds := int64((now + t.wall) / time.Second)
	_ = t.write(c.arguments[0], binary.NativeEndian.AppendUint64(nil, uint64(seconds)))
	return seconds, true
}
