package wallclock

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/sys/tracee"
)

// functions returns clock functions that ask the kernel and add an offset.
func functions(ahead time.Duration) tracee.Clocks {
	offset := func(unit time.Duration) []byte {
		return binary.LittleEndian.AppendUint64([]byte("\x49\xb8"), uint64(ahead/unit)) // r8 = offset
	}
	// add takes seconds and their fraction at rsi, and the parts of a second in rcx.
	const add = "\x48\x8b\x06\x48\x0f\xaf\xc1\x48\x03\x46\x08\x4c\x01\xc0" + // rax = seconds * rcx + fraction + r8
		"\x31\xd2\x48\xf7\xf1\x48\x89\x06\x48\x89\x56\x08\x31\xc0\xc3" // store rax / rcx and the rest; return 0
	nanos := slices.Concat(offset(time.Nanosecond), []byte(""+
		"\xb8\xe4\x00\x00\x00\x0f\x05\x85\xc0\x75\x09"+ // ask the kernel; return its error
		"\x85\xff\x74\x06\x83\xff\x05\x74\x01\xc3"+ // return, unless the clock is REALTIME or REALTIME_COARSE
		"\xb9\x00\xca\x9a\x3b"+add)) // rcx = 1e9
	micros := slices.Concat(offset(time.Microsecond), []byte(""+
		"\xb8\x60\x00\x00\x00\x0f\x05\x48\x85\xff\x75\x01\xc3"+ // ask the kernel; return if there is no timeval
		"\x48\x89\xfe\xb9\x40\x42\x0f\x00"+add)) // rsi = rdi; rcx = 1e6
	seconds := slices.Concat(offset(time.Second), []byte(""+
		"\xb8\xc9\x00\x00\x00\x0f\x05\x4c\x01\xc0"+ // rax = the kernel's time + r8
		"\x48\x85\xff\x74\x03\x48\x89\x07\xc3")) // store it, if there is a pointer
	return tracee.Clocks{Code: slices.Concat(nanos, micros, seconds), Gettimeofday: len(nanos), Time: len(nanos) + len(micros)}
}

var readVDSO = sync.OnceValues(tracee.ReadVDSO)

// shift sets the offset of a stopped process. It ignores a process that has ended.
func shift(pid int, ahead time.Duration) error {
	vdso, err := readVDSO()
	if err != nil {
		return fmt.Errorf("cannot read the vDSO: %w", err)
	}
	err = tracee.WithAccess(pid, func() error {
		_, err := vdso.Patch(pid, functions(ahead))
		return err
	})
	if err == nil || errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ESRCH) {
		return nil
	}
	return fmt.Errorf("cannot set the clock of process %d, which needs the right to trace it: %w", pid, err)
}
