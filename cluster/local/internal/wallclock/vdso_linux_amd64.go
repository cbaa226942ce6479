package wallclock

import (
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// Programs read the time from the vDSO, a small library that the kernel maps into each process. This file replaces
// three of its functions by ones that ask the kernel and add an offset. The kernel copies the changed page, so no
// other process is affected.

// functions returns the machine code of the new functions.
func functions(ahead time.Duration) map[string][]byte {
	offset := func(unit time.Duration) []byte {
		return binary.LittleEndian.AppendUint64([]byte("\x49\xb8"), uint64(ahead/unit)) // r8 = offset
	}
	// add takes seconds and their fraction at rsi, and the parts of a second in rcx.
	const add = "\x48\x8b\x06\x48\x0f\xaf\xc1\x48\x03\x46\x08\x4c\x01\xc0" + // rax = seconds * rcx + fraction + r8
		"\x31\xd2\x48\xf7\xf1\x48\x89\x06\x48\x89\x56\x08\x31\xc0\xc3" // store rax / rcx and the rest; return 0
	return map[string][]byte{
		"__vdso_clock_gettime": slices.Concat(offset(time.Nanosecond), []byte(""+
			"\xb8\xe4\x00\x00\x00\x0f\x05\x85\xc0\x75\x09"+ // ask the kernel; return its error
			"\x85\xff\x74\x06\x83\xff\x05\x74\x01\xc3"+ // return, unless the clock is REALTIME or REALTIME_COARSE
			"\xb9\x00\xca\x9a\x3b"+add)), // rcx = 1e9
		"__vdso_gettimeofday": slices.Concat(offset(time.Microsecond), []byte(""+
			"\xb8\x60\x00\x00\x00\x0f\x05\x48\x85\xff\x75\x01\xc3"+ // ask the kernel; return if there is no timeval
			"\x48\x89\xfe\xb9\x40\x42\x0f\x00"+add)), // rsi = rdi; rcx = 1e6
		"__vdso_time": slices.Concat(offset(time.Second), []byte(""+
			"\xb8\xc9\x00\x00\x00\x0f\x05\x4c\x01\xc0"+ // rax = the kernel's time + r8
			"\x48\x85\xff\x74\x03\x48\x89\x07\xc3")), // store it, if there is a pointer
	}
}

// layout has offsets in the vDSO, which is the same in all processes.
type layout struct {
	symbols []elf.Symbol
	spare   int64 // the section headers, which no running program reads
}

var readLayout = sync.OnceValues(func() (l layout, err error) {
	base, err := vdsoOf(os.Getpid())
	if err != nil {
		return l, err
	}
	memory, err := os.Open("/proc/self/mem")
	if err != nil {
		return l, err
	}
	defer memory.Close()
	image := io.NewSectionReader(memory, base, 1<<20)
	var header elf.Header64
	if err := binary.Read(image, binary.LittleEndian, &header); err != nil {
		return l, err
	}
	library, err := elf.NewFile(image)
	if err != nil {
		return l, err
	}
	l.spare = int64(header.Shoff)
	l.symbols, err = library.DynamicSymbols()
	return l, err
})

func vdsoOf(pid int) (int64, error) {
	maps, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid))
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(maps)) {
		if start, _, _ := strings.Cut(line, "-"); strings.HasSuffix(line, "[vdso]\n") {
			return strconv.ParseInt(start, 16, 64)
		}
	}
	return 0, fmt.Errorf("process %d has no vDSO: %w", pid, fs.ErrNotExist)
}

// shift sets the offset of a stopped process. It ignores a process that has ended.
func shift(pid int, ahead time.Duration) error {
	l, err := readLayout()
	if err != nil {
		return fmt.Errorf("cannot read the vDSO: %w", err)
	}
	err = l.patch(pid, functions(ahead))
	if err == nil || errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ESRCH) {
		return nil
	}
	return fmt.Errorf("cannot set the clock of process %d, which needs the right to trace it: %w", pid, err)
}

const jumpSize = 5

func (l layout) patch(pid int, functions map[string][]byte) error {
	base, err := vdsoOf(pid)
	if err != nil {
		return err
	}
	memory, err := os.OpenFile(fmt.Sprintf("/proc/%d/mem", pid), os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer memory.Close()
	spare := base + l.spare
	for _, symbol := range l.symbols {
		code, entry := functions[symbol.Name], base+int64(symbol.Value)
		if code == nil {
			continue
		}
		if stoppedBetween(pid, entry, entry+jumpSize) {
			return fmt.Errorf("a thread has just entered %s", symbol.Name)
		}
		if _, err := memory.WriteAt(code, spare); err != nil {
			return err
		}
		jump := binary.LittleEndian.AppendUint32([]byte{0xe9}, uint32(spare-entry-jumpSize))
		if _, err := memory.WriteAt(jump, entry); err != nil {
			return err
		}
		spare += int64(len(code))
	}
	return nil
}

// stoppedBetween reports whether a thread would go on between two addresses.
func stoppedBetween(pid int, from, to int64) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/syscall", pid)) // the pattern is well formed
	return slices.ContainsFunc(threads, func(path string) bool {
		state, _ := os.ReadFile(path) // a thread that has ended goes on nowhere
		line := strings.TrimSpace(string(state))
		next, _ := strconv.ParseInt(line[strings.LastIndexByte(line, ' ')+1:], 0, 64)
		return from < next && next < to
	})
}
