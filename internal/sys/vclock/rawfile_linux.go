//go:build amd64 || arm64

package vclock

import (
	"io"
	"unsafe"

	"golang.org/x/sys/unix"
)

// rawFile is a descriptor whose calls Go's scheduler does not see. It would answer them with a thread that polls.
type rawFile int

func (f rawFile) move(number uintptr, b []byte, offset uint64) (int, error) {
	n, _, errno := unix.RawSyscall6(number, uintptr(f), uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)), uintptr(offset), 0, 0)
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}

func (f rawFile) Read(b []byte) (int, error) {
	n, err := f.move(unix.SYS_READ, b, 0)
	if n == 0 && err == nil {
		return 0, io.EOF
	}
	return n, err
}

func (f rawFile) Write(b []byte) (int, error) { return f.move(unix.SYS_WRITE, b, 0) }

// readStart returns the first bytes of the file.
func (f rawFile) readStart(buffer []byte) ([]byte, error) {
	n, err := f.move(unix.SYS_PREAD64, buffer, 0)
	return buffer[:n], err
}
