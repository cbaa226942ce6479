package trap

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"golang.org/x/sys/unix"
)

// rule reports a system call if one of its arguments passes a BPF test.
type rule struct {
	number, argument uint32
	test             uint16
	value            uint32
	read             func(t thread, args [6]uint64) (Call, bool)
}

func rules() []rule {
	const writing, always = unix.O_WRONLY | unix.O_RDWR, unix.BPF_JGE
	written := func(t thread, a [6]uint64) (Call, bool) { return t.file(Write, t.target(a[0])) }
	named := func(path int) func(thread, [6]uint64) (Call, bool) {
		return func(t thread, a [6]uint64) (Call, bool) { return t.file(Write, t.path(t.link("cwd"), a[path])) }
	}
	namedAt := func(dir int) func(thread, [6]uint64) (Call, bool) {
		return func(t thread, a [6]uint64) (Call, bool) { return t.file(Write, t.path(t.target(a[dir]), a[dir+1])) }
	}
	list := []rule{
		{unix.SYS_CONNECT, 0, always, 0, thread.connect},
		{unix.SYS_OPENAT, 2, unix.BPF_JSET, writing, namedAt(0)},
		{unix.SYS_RENAMEAT2, 0, always, 0, namedAt(2)},
		{unix.SYS_FLOCK, 1, unix.BPF_JSET, unix.LOCK_SH | unix.LOCK_EX, func(t thread, a [6]uint64) (Call, bool) { return t.file(Lock, t.target(a[0])) }},
	}
	for _, number := range []uint32{unix.SYS_WRITE, unix.SYS_WRITEV, unix.SYS_PWRITE64, unix.SYS_PWRITEV, unix.SYS_FTRUNCATE} {
		list = append(list, rule{number, 0, unix.BPF_JGT, uint32(unix.Stderr), written})
	}
	for _, command := range []uint32{unix.F_SETLK, unix.F_SETLKW, unix.F_OFD_SETLK, unix.F_OFD_SETLKW} {
		list = append(list, rule{unix.SYS_FCNTL, 1, unix.BPF_JEQ, command, thread.lockRange})
	}
	// Package unix lacks these numbers on some architectures.
	const open, rename, creat, renameat, renameatOnARM = 2, 82, 85, 264, 38
	if runtime.GOARCH != "amd64" {
		return append(list, rule{renameatOnARM, 0, always, 0, namedAt(2)})
	}
	return append(list, rule{open, 1, unix.BPF_JSET, writing, named(0)}, rule{creat, 0, always, 0, named(0)},
		rule{rename, 0, always, 0, named(1)}, rule{renameat, 0, always, 0, namedAt(2)})
}

// thread is the directory in /proc of a thread that waits in a system call. Its methods return empty
// values if the thread has ended.
type thread string

func (t thread) link(name string) string {
	to, _ := os.Readlink(filepath.Join(string(t), name))
	return to
}

func (t thread) target(fd uint64) string {
	if int32(fd) == unix.AT_FDCWD {
		return t.link("cwd")
	}
	return t.link(fmt.Sprint("fd/", int32(fd)))
}

// memory returns size bytes. Those that cannot be read are zero.
func (t thread) memory(at uint64, size int) []byte {
	b := make([]byte, size)
	if f, err := os.Open(filepath.Join(string(t), "mem")); err == nil {
		_, _ = f.ReadAt(b, int64(at))
		_ = f.Close()
	}
	return b
}

func (t thread) path(dir string, at uint64) string {
	name, _, _ := bytes.Cut(t.memory(at, unix.PathMax), []byte{0})
	if filepath.IsAbs(string(name)) {
		dir = ""
	}
	return filepath.Join(dir, string(name))
}

// file describes a call on a file. It leaves out sockets, pipes, devices and files without a name.
func (t thread) file(kind Kind, path string) (Call, bool) {
	if !filepath.IsAbs(path) || strings.HasSuffix(path, " (deleted)") || strings.HasPrefix(path, "/proc/") ||
		strings.HasPrefix(path, "/dev/") && !strings.HasPrefix(path, "/dev/shm/") {
		return Call{}, false
	}
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return Call{}, false
	}
	return Call{Kind: kind, Path: path, Inside: t.locks("*", " WRITE ")}, true
}

// locks reports whether a descriptor that fits a pattern has a lock whose line contains a text.
func (t thread) locks(descriptors, text string) bool {
	files, _ := filepath.Glob(filepath.Join(string(t), "fdinfo", descriptors)) // the pattern is well formed
	for _, file := range files {
		info, _ := os.ReadFile(file)
		if _, list, ok := bytes.Cut(info, []byte("\nlock:")); ok && bytes.Contains(list, []byte(text)) {
			return true
		}
	}
	return false
}

func (t thread) lockRange(a [6]uint64) (Call, bool) {
	wanted := binary.NativeEndian.Uint16(t.memory(a[2], 2)) // l_type of struct flock
	if wanted == unix.F_UNLCK {
		return Call{}, false
	}
	c, ok := t.file(Lock, t.target(a[0]))
	c.Inside = c.Inside || wanted == unix.F_RDLCK && t.locks(fmt.Sprint(int32(a[0])), "")
	return c, ok
}

func (t thread) connect(a [6]uint64) (Call, bool) {
	protocol := make([]byte, 32)
	if _, err := unix.Getxattr(fmt.Sprintf("%s/fd/%d", t, int32(a[0])), "system.sockprotoname", protocol); err != nil || !bytes.Contains(protocol, []byte("TCP")) {
		return Call{}, false
	}
	b := t.memory(a[1], unix.SizeofSockaddrInet6)
	ip := netip.AddrFrom4([4]byte(b[4:]))
	if binary.NativeEndian.Uint16(b) == unix.AF_INET6 {
		ip = netip.AddrFrom16([16]byte(b[8:])).Unmap()
	}
	addr := netip.AddrPortFrom(ip, binary.BigEndian.Uint16(b[2:]))
	return Call{Kind: Connect, Addr: addr}, addr.Port() != 0
}
