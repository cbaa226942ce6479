package vclock

import (
	"time"

	"lockchaos/internal/tracee"
)

// clockCode follows two words of nanoseconds: the monotonic clock, and the wall clock.
const clockCode = "" +
	// clock_gettime(id, out)
	"\x83\xff\x07\x77\x35" + // if id > 7, goto kernel
	"\xb8\x0c\x00\x00\x00\x0f\xa3\xf8\x72\x2b" + // if id is 2 or 3, which count processor time, goto kernel
	"\x48\x8b\x05\xda\xff\xff\xff" + // rax = monotonic
	"\xb9\x21\x00\x00\x00\x0f\xa3\xf9\x48\x0f\x42\x05\xd2\xff\xff\xff" + // if id is 0 or 5, rax = wall
	"\x31\xd2\xb9\x00\xca\x9a\x3b\x48\xf7\xf1" + // rax, rdx = rax / 1e9, rax % 1e9
	"\x48\x89\x06\x48\x89\x56\x08\x31\xc0\xc3" + // *out = {rax, rdx}; return 0
	"\xb8\xe4\x00\x00\x00\x0f\x05\xc3" + // kernel: return the system call
	// gettimeofday(out)
	"\x48\x85\xff\x74\x22" + // if out is nil, return 0
	"\x48\x8b\x05\xaa\xff\xff\xff\x31\xd2\xb9\xe8\x03\x00\x00\x48\xf7\xf1" + // rax = wall / 1e3
	"\x31\xd2\xb9\x40\x42\x0f\x00\x48\xf7\xf1" + // rax, rdx = rax / 1e6, rax % 1e6
	"\x48\x89\x07\x48\x89\x57\x08\x31\xc0\xc3" + // *out = {rax, rdx}; return 0
	// time(out)
	"\x48\x8b\x05\x85\xff\xff\xff\x31\xd2\xb9\x00\xca\x9a\x3b\x48\xf7\xf1" + // rax = wall / 1e9
	"\x48\x85\xff\x74\x03\x48\x89\x07\xc3" // if out is not nil, *out = rax; return rax

const wordsSize = 16

var clocks = tracee.Clocks{
	Code:         append(make([]byte, wordsSize), clockCode...),
	ClockGettime: wordsSize, Gettimeofday: wordsSize + 0x42, Time: wordsSize + 0x6c,
}

// show sets the clocks of the process.
func (p *process) show(now time.Duration) {
	if !p.launching() {
		p.writePair(p.timeAt, int64(now), int64(now+p.wall))
	}
}
