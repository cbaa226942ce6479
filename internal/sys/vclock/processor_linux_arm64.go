package vclock

import (
	"debug/elf"
	"encoding/binary"
	"fmt"
	"os"

	"golang.org/x/sys/unix"

	"lockchaos/internal/sys/tracee"
)

// This processor lacks these calls, and no other has their numbers.
const (
	sysAlarm = 1<<20 + iota
	sysEpollWait
	sysOpen
	sysPause
	sysPoll
	sysSelect
	sysTime
)

func callOf(r unix.PtraceRegs) call {
	return call{number: r.Regs[8], arguments: [6]uint64(r.Regs[:]), result: int64(r.Regs[0]), next: r.Pc, stack: r.Sp, raw: r}
}

// isAtEntry tells the two stops of PTRACE_SYSCALL apart. The kernel restores this register after each.
func (c *call) isAtEntry() bool { return c.raw.Regs[7] == 0 }

// replaceCall sets the number and the arguments.
func (t *thread) replaceCall(c call) {
	copy(c.raw.Regs[:], c.arguments[:])
	t.setRegisters(c.raw)
	const systemCall = 0x404 // NT_ARM_SYSTEM_CALL
	number := int32(c.number)
	transfer(t, unix.PTRACE_SETREGSET, systemCall, &number)
}

// endCall also sets the result.
func (t *thread) endCall(c call, result int64) {
	c.arguments[0] = uint64(result)
	t.replaceCall(c)
}

// The code follows two words of nanoseconds: the monotonic clock, and the wall clock.
var clocks = tracee.Clocks{ClockGettime: wordsSize, Gettimeofday: wordsSize + 0x50, Code: tracee.Instructions(
	0, 0, 0, 0,
	// clock_gettime(id, out)
	0x71001c1f, 0x54000208, // if id > 7, goto kernel
	0x52800182, 0x1ac02442, 0x370001a2, // if id is 2 or 3, which count processor time, goto kernel
	0x58fffee3,                                     // x3 = monotonic
	0x52800422, 0x1ac02442, 0x36000042, 0x58fffea3, // if id is 0 or 5, x3 = wall
	0xd2994004, 0xf2a77344, 0x9ac40862, 0x9b048c43, // x2, x3 = x3 / 1e9, x3 % 1e9
	0xa9000c22, 0xd2800000, 0xd65f03c0, // *out = {x2, x3}; return 0
	0xd2800e28, 0xd4000001, 0xd65f03c0, // kernel: return the system call
	// gettimeofday(out)
	0xb4000120,                         // if out is nil, return 0
	0x58fffd23, 0xd2807d04, 0x9ac40863, // x3 = wall / 1e3
	0x9b047c84, 0x9ac40862, 0x9b048c43, // x2, x3 = x3 / 1e6, x3 % 1e6
	0xa9000c02, 0xd2800000, 0xd65f03c0, // *out = {x2, x3}; return 0
)}

// Instructions that read the counter. Their low bits name the register for the result.
const (
	readCounter, readOrderedCounter = 0xd53be040, 0xd53be0c0

	markedRead   = 0x00007c00 // an undefined instruction, see markCounterReads
	registerBits = 31
)

func realCounter() uint64

// counterRate returns the ticks in a second.
func counterRate() uint64

// trapCounter has nothing to do. Only new kernels have such a trap, and they remove it for each new program.
func trapCounter() error { return nil }

func tryCounterTrap() {}

// markCounterReads makes each read of the counter in a new program a fault. It does not reach shared libraries.
func (p *process) markCounterReads() error {
	code, at, err := p.code()
	for i := 0; i+4 <= len(code) && err == nil; i += 4 {
		word := binary.LittleEndian.Uint32(code[i:])
		if operation := word &^ registerBits; operation == readCounter || operation == readOrderedCounter {
			err = p.write(at+uint64(i), tracee.Instructions(markedRead|word&registerBits))
		}
	}
	return err
}

// code returns the instructions of the program's own file, and their address.
func (p *process) code() (code []byte, at uint64, err error) {
	file, err := elf.Open(fmt.Sprintf("/proc/%d/exe", p.pid))
	if err != nil {
		return nil, 0, err
	}
	defer file.Close()
	const entryKey, pairSize = 9, 16 // AT_ENTRY
	text := file.Section(".text")
	pairs, _ := os.ReadFile(fmt.Sprintf("/proc/%d/auxv", p.pid))
	for ; text != nil && len(pairs) >= pairSize; pairs = pairs[pairSize:] {
		if binary.LittleEndian.Uint64(pairs) == entryKey {
			at = text.Addr + binary.LittleEndian.Uint64(pairs[8:]) - file.Entry
			return p.read(at, int(text.Size)), at, nil
		}
	}
	return nil, 0, fmt.Errorf("cannot find the code of process %d", p.pid)
}

// answerCounter handles a fault that a read of the counter has caused, and reports whether it was one.
func (tr *tracer) answerCounter(t *thread) bool {
	c, _ := t.registers()
	word := binary.LittleEndian.Uint32(t.read(c.next, 4))
	if word&^registerBits != markedRead {
		return false
	}
	if register := int(word & registerBits); register < len(c.raw.Regs) { // the last one discards its value
		c.raw.Regs[register] = tr.ticks()
	}
	c.raw.Pc += 4
	t.setRegisters(c.raw)
	return true
}
