// Package sockets lists the TCP sockets of processes. It finds none on systems other than Linux.
package sockets

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Socket is a listener, or one end of a connection.
type Socket struct {
	Pid           int
	Local, Remote netip.AddrPort
}

// Listens reports whether the socket is a listener.
func (s Socket) Listens() bool { return s.Remote.Port() == 0 }

// Of returns the sockets of some processes.
func Of(pids []int) []Socket {
	owners := map[string]int{}
	for _, pid := range pids {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid)) // the pattern is well formed
		for _, file := range files {
			if to, _ := os.Readlink(file); strings.HasPrefix(to, "socket:") { // the file may be closed by now
				owners[to] = pid
			}
		}
	}
	if len(owners) == 0 {
		return nil
	}
	var list []Socket
	for _, table := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		b, _ := os.ReadFile(table) // tcp6 is missing without IPv6
		for line := range strings.Lines(string(b)) {
			const near, far, inode = 1, 2, 9
			if f := strings.Fields(line); len(f) > inode {
				if pid, ok := owners["socket:["+f[inode]+"]"]; ok {
					list = append(list, Socket{pid, address(f[near]), address(f[far])})
				}
			}
		}
	}
	return list
}

// address reads IP:PORT in hexadecimal. The kernel prints each four bytes of the IP as one number.
func address(field string) netip.AddrPort {
	b, err := hex.DecodeString(strings.Replace(field, ":", "", 1))
	if err != nil || len(b)%4 != 2 {
		return netip.AddrPort{}
	}
	ip, port := b[:len(b)-2], b[len(b)-2:]
	for word := range slices.Chunk(ip, 4) {
		binary.NativeEndian.PutUint32(word, binary.BigEndian.Uint32(word))
	}
	addr, _ := netip.AddrFromSlice(ip)
	return netip.AddrPortFrom(addr.Unmap(), binary.BigEndian.Uint16(port))
}

// Owner returns the process among pids that has a socket with this local address, or 0.
func Owner(pids []int, addr net.Addr) int {
	for _, s := range Of(pids) {
		if s.Local.String() == addr.String() {
			return s.Pid
		}
	}
	return 0
}
