//go:build amd64 || arm64

package trap

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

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

// file describes a call on a name. It leaves out devices, and descriptors without a name.
func (t thread) file(kind Kind, path string) []Call {
	device := strings.HasPrefix(path, "/dev/") && !strings.HasPrefix(path, "/dev/shm/")
	if device || !filepath.IsAbs(path) || strings.HasSuffix(path, " (deleted)") || strings.HasPrefix(path, "/proc/") {
		return nil
	}
	return []Call{{Kind: kind, Path: path, Inside: t.locks("*", " WRITE ")}}
}

// content describes a call on the content of a file. It leaves out named pipes and directories.
func (t thread) content(kind Kind, path string) []Call {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil
	}
	return t.file(kind, path)
}

func (t thread) open(path string, flags uint64) []Call {
	_, missing := os.Stat(path)
	if flags&writing == 0 && (flags&unix.O_CREAT == 0 || missing == nil) {
		return nil
	}
	return t.content(Write, path)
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

func (t thread) lockRange(a arguments) []Call {
	wanted := binary.NativeEndian.Uint16(t.memory(a[2], 2)) // l_type of struct flock
	if wanted == unix.F_UNLCK {
		return nil
	}
	calls := t.content(Lock, t.target(a[0]))
	if calls != nil && wanted == unix.F_RDLCK && t.locks(fmt.Sprint(int32(a[0])), "") {
		calls[0].Inside = true
	}
	return calls
}

func (t thread) mmap(a arguments) []Call {
	if a[2]&unix.PROT_WRITE == 0 || a[3]&unix.MAP_ANONYMOUS != 0 {
		return nil
	}
	return t.content(Write, t.target(a[4]))
}

func (t thread) connect(a arguments) []Call {
	protocol := make([]byte, 32)
	_, _ = unix.Getxattr(fmt.Sprintf("%s/fd/%d", t, int32(a[0])), "system.sockprotoname", protocol) // the thread may have ended
	if bytes.HasPrefix(protocol, []byte("UNIX-STREAM")) {
		const family = 2 // bytes before the path
		return []Call{{Kind: ConnectUnix, Path: t.path(t.link("cwd"), a[1]+family)}}
	}
	if !bytes.Contains(protocol, []byte("TCP")) {
		return nil
	}
	b := t.memory(a[1], unix.SizeofSockaddrInet6)
	ip := netip.AddrFrom4([4]byte(b[4:]))
	if binary.NativeEndian.Uint16(b) == unix.AF_INET6 {
		ip = netip.AddrFrom16([16]byte(b[8:])).Unmap()
	}
	addr := netip.AddrPortFrom(ip, binary.BigEndian.Uint16(b[2:]))
	if addr.Port() == 0 {
		return nil
	}
	return []Call{{Kind: Connect, Addr: addr}}
}
