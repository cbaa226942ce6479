package links

import "golang.org/x/sys/unix"

// dropPackets makes the kernel discard each packet for a socket before TCP sees it, or ends this.
func dropPackets(fd int, drop bool) {
	if !drop {
		_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_DETACH_FILTER, 0) // the socket may have no filter
		return
	}
	keepNothing := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}
	_ = unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: 1, Filter: &keepNothing})
}
