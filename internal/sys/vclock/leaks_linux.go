//go:build amd64 || arm64

package vclock

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"lockchaos/internal/sys/seccomp"
)

// A leak is a way by which real time can reach a program. This file detects them.

// unknownCall is a system call that reads real time or waits for it.
type unknownCall struct {
	name    string
	timeout int // the argument that points to its timeout; 0 if each call counts
}

var unknownCalls = map[uint64]unknownCall{
	unix.SYS_ADJTIMEX:        {name: "adjtimex"},
	unix.SYS_CLOCK_ADJTIME:   {name: "clock_adjtime"},
	unix.SYS_TIMER_SETTIME:   {name: "timer_settime"},
	unix.SYS_TIMERFD_SETTIME: {name: "timerfd_settime"},
	unix.SYS_IO_URING_ENTER:  {name: "io_uring_enter"},
	unix.SYS_IO_GETEVENTS:    {name: "io_getevents"},
	unix.SYS_IO_PGETEVENTS:   {name: "io_pgetevents"},
	unix.SYS_MQ_TIMEDSEND:    {"mq_timedsend", 4},
	unix.SYS_MQ_TIMEDRECEIVE: {"mq_timedreceive", 4},
	unix.SYS_RECVMMSG:        {"recvmmsg", 4},
}

var socketTimeouts = map[uint32]string{
	unix.SO_RCVTIMEO_OLD: "SO_RCVTIMEO", unix.SO_RCVTIMEO_NEW: "SO_RCVTIMEO", unix.SO_SNDTIMEO_OLD: "SO_SNDTIMEO", unix.SO_SNDTIMEO_NEW: "SO_SNDTIMEO",
}

func leakRules() []seccomp.Rule {
	rules := []seccomp.Rule{
		seccomp.Always(unix.SYS_CONNECT), seccomp.Always(unix.SYS_CLONE3),
		{Number: unix.SYS_CLONE, Test: unix.BPF_JSET, Value: unix.CLONE_UNTRACED},
	}
	for option := range socketTimeouts {
		rules = append(rules, seccomp.Rule{Number: unix.SYS_SETSOCKOPT, Argument: 2, Test: unix.BPF_JEQ, Value: option})
	}
	for number, c := range unknownCalls {
		if c.timeout == 0 {
			rules = append(rules, seccomp.Always(uint32(number)))
		} else {
			rules = append(rules, withPointer(uint32(number), c.timeout)...)
		}
	}
	return rules
}

// leak says how a call lets real time in, or returns "".
func (tr *tracer) leak(t *thread, c *call) string {
	if t.message() == seccomp.ForeignMessage {
		return "makes 32-bit system calls"
	}
	if c.number == unix.SYS_CONNECT && !tr.follows() {
		if peer := tr.stranger(t, c); peer != "" {
			return "connects to " + peer + ", which is not on the virtual clock"
		}
	}
	if t.escapes(c) {
		return "starts a child that cannot be traced"
	}
	if name := t.unknownTimer(c); name != "" {
		return "uses " + name + ", which the virtual clock does not cover"
	}
	return ""
}

func (t *thread) escapes(c *call) bool {
	switch c.number {
	case unix.SYS_CLONE:
		return c.arguments[0]&unix.CLONE_UNTRACED != 0
	case unix.SYS_CLONE3:
		flags, _ := t.readPair(c.arguments[0])
		return flags&unix.CLONE_UNTRACED != 0
	}
	return false
}

// unknownTimer names the real clock or timer that a call uses, or returns "".
func (t *thread) unknownTimer(c *call) string {
	isSet := func(at uint64) bool {
		seconds, fraction := t.readPair(at)
		return seconds != 0 || fraction != 0
	}
	clock, operation := int32(c.arguments[0]), c.arguments[1]&futexOperation
	inheritsPriority := operation == futexLockPI || operation == futexLockPI2 || operation == futexWaitRequeuePI
	switch number := c.number; {
	case number == unix.SYS_CLOCK_NANOSLEEP && clock != unix.CLOCK_REALTIME && clock != unix.CLOCK_MONOTONIC && clock != unix.CLOCK_BOOTTIME:
		return fmt.Sprint("a sleep on the clock ", clock)
	case number == unix.SYS_FUTEX && inheritsPriority && c.arguments[3] != 0:
		return "a timed futex with priority inheritance"
	case number == unix.SYS_SETSOCKOPT && c.arguments[1] == unix.SOL_SOCKET && isSet(c.arguments[3]):
		return "the socket option " + socketTimeouts[uint32(c.arguments[2])]
	case unknownCalls[number].name != "":
		return "the system call " + unknownCalls[number].name
	}
	return ""
}

// stranger returns the address to which a call connects, or "" if the caller of the clock serves it. A
// program could hand its work to such a peer, as docker does.
func (tr *tracer) stranger(t *thread, c *call) string {
	b := t.read(c.arguments[1], unix.SizeofSockaddrUnix)
	var ip netip.Addr
	switch binary.NativeEndian.Uint16(b) {
	case unix.AF_INET:
		ip = netip.AddrFrom4([4]byte(b[4:]))
	case unix.AF_INET6:
		ip = netip.AddrFrom16([16]byte(b[8:])).Unmap()
	case unix.AF_UNIX:
		tr.actAs(t.user)
		return t.existingSocket(b[2:])
	default:
		return ""
	}
	port := binary.BigEndian.Uint16(b[2:])
	if port == 0 || ip.IsLoopback() && tr.ports[int(port)] { // the C library tries port 0 to sort addresses
		return ""
	}
	return netip.AddrPortFrom(ip, port).String()
}

// existingSocket returns "" if a path does not exist. The C library always tries the socket of nscd.
func (t *thread) existingSocket(address []byte) string {
	name, _, _ := bytes.Cut(address, []byte{0})
	if len(name) == 0 {
		return "an abstract socket"
	}
	from := "cwd"
	if filepath.IsAbs(string(name)) {
		from = "root"
	}
	if _, err := os.Stat(fmt.Sprintf("/proc/%d/%s/%s", t.id, from, name)); os.IsNotExist(err) {
		return ""
	}
	return string(name)
}
