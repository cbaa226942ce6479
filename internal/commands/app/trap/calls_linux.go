//go:build amd64 || arm64

package trap

import (
	"encoding/binary"
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

type (
	arguments [6]uint64
	// reader returns the effects that a system call is about to have.
	reader func(thread, arguments) []Call
	// name returns a path from the arguments of a system call.
	name func(thread, arguments) string
)

// rule selects system calls for the tracer by their number and by a BPF test of one argument.
type rule struct {
	number, argument uint32
	test             uint16
	value            uint32
	read             reader
}

const writing = unix.O_WRONLY | unix.O_RDWR | unix.O_TRUNC

func rules() []rule {
	list := []rule{
		{unix.SYS_OPENAT, 2, unix.BPF_JSET, writing | unix.O_CREAT, func(t thread, a arguments) []Call { return t.open(at(0)(t, a), a[2]) }},
		{unix.SYS_MMAP, 3, unix.BPF_JSET, unix.MAP_SHARED, thread.mmap},
		{unix.SYS_IOCTL, 1, unix.BPF_JEQ, unix.FICLONE, writes(fd(0))},
		{unix.SYS_FLOCK, 1, unix.BPF_JSET, unix.LOCK_SH | unix.LOCK_EX, func(t thread, a arguments) []Call { return t.content(Lock, t.target(a[0])) }},
	}
	for _, command := range []uint32{unix.F_SETLK, unix.F_SETLKW, unix.F_OFD_SETLK, unix.F_OFD_SETLKW} {
		list = append(list, rule{unix.SYS_FCNTL, 1, unix.BPF_JEQ, command, thread.lockRange})
	}
	always := func(read reader, numbers ...uint32) {
		for _, number := range numbers {
			list = append(list, rule{number, 0, unix.BPF_JGE, 0, read})
		}
	}
	always(thread.connect, unix.SYS_CONNECT)
	always(func(t thread, a arguments) []Call {
		return t.open(at(0)(t, a), binary.NativeEndian.Uint64(t.memory(a[2], 8))) // flags of struct open_how
	}, unix.SYS_OPENAT2)
	always(writes(fd(0)), unix.SYS_WRITE, unix.SYS_WRITEV, unix.SYS_PWRITE64, unix.SYS_PWRITEV, unix.SYS_PWRITEV2,
		unix.SYS_FTRUNCATE, unix.SYS_FALLOCATE, unix.SYS_SENDFILE)
	always(writes(fd(2)), unix.SYS_COPY_FILE_RANGE, unix.SYS_SPLICE)
	always(creates(at(0)), unix.SYS_MKDIRAT, unix.SYS_MKNODAT)
	always(creates(at(1)), unix.SYS_SYMLINKAT)
	always(creates(at(2)), unix.SYS_LINKAT)
	always(changes(at(0), at(2)), unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2)
	always(changes(at(0)), unix.SYS_UNLINKAT, unix.SYS_FCHMODAT, unix.SYS_FCHMODAT2, unix.SYS_FCHOWNAT, unix.SYS_UTIMENSAT,
		unix.SYS_SETXATTRAT, unix.SYS_REMOVEXATTRAT)
	always(changes(fd(0)), unix.SYS_FCHMOD, unix.SYS_FCHOWN, unix.SYS_FSETXATTR, unix.SYS_FREMOVEXATTR)
	always(changes(path(0)), unix.SYS_TRUNCATE, unix.SYS_SETXATTR, unix.SYS_LSETXATTR, unix.SYS_REMOVEXATTR, unix.SYS_LREMOVEXATTR)
	if runtime.GOARCH != "amd64" {
		return list
	}
	// Only amd64 has these calls, so package unix lacks their numbers on arm64.
	const open, rename, mkdir, rmdir, creat, link, unlink, symlink = 2, 82, 83, 84, 85, 86, 87, 88
	const chmod, chown, lchown, utime, mknod, utimes, futimesat = 90, 92, 94, 132, 133, 235, 261
	always(writes(path(0)), creat)
	always(creates(path(0)), mkdir, mknod)
	always(creates(path(1)), link, symlink)
	always(changes(path(0), path(1)), rename)
	always(changes(path(0)), rmdir, unlink, chmod, chown, lchown, utime, utimes)
	always(changes(at(0)), futimesat)
	return append(list, rule{open, 1, unix.BPF_JSET, writing | unix.O_CREAT, func(t thread, a arguments) []Call { return t.open(path(0)(t, a), a[1]) }})
}

// The argument i is a descriptor for fd, a path for path, and a directory before a path for at.
func fd(i int) name { return func(t thread, a arguments) string { return t.target(a[i]) } }
func path(i int) name {
	return func(t thread, a arguments) string { return t.path(t.link("cwd"), a[i]) }
}
func at(i int) name {
	return func(t thread, a arguments) string { return t.path(t.target(a[i]), a[i+1]) }
}

func writes(file name) reader {
	return func(t thread, a arguments) []Call { return t.content(Write, file(t, a)) }
}

// creates reads a call that fails if the name exists.
func creates(file name) reader {
	return func(t thread, a arguments) []Call {
		if _, err := os.Lstat(file(t, a)); err == nil {
			return nil
		}
		return t.file(Write, file(t, a))
	}
}

// changes reads a call that fails if the first name is missing.
func changes(files ...name) reader {
	return func(t thread, a arguments) (calls []Call) {
		if _, err := os.Lstat(files[0](t, a)); os.IsNotExist(err) {
			return nil
		}
		for _, file := range files {
			calls = append(calls, t.file(Write, file(t, a))...)
		}
		return calls
	}
}
