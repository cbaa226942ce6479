package app

import (
	"fmt"
	"net"

	"github.com/prometheus/procfs"

	"lockchaos/internal/sys/peer"
)

// This file finds the TCP sockets of processes. It finds none on systems other than Linux.

// anyListensOn reports whether one of some processes listens on a port. The port 0 stands for any.
func anyListensOn(pids []int, port uint16) bool {
	return processWithSocket(pids, func(s peer.Socket) bool { return s.Remote.Port() == 0 && (port == 0 || s.Local.Port() == port) }) != 0
}

// socketOwner returns the process among pids that has a socket with this local address, or 0.
func socketOwner(pids []int, addr net.Addr) int {
	return processWithSocket(pids, func(s peer.Socket) bool { return s.Local.String() == addr.String() })
}

func processWithSocket(pids []int, fits func(peer.Socket) bool) (pid int) {
	wanted := map[string]bool{}
	all, _ := peer.Table() // without /proc, there is no socket
	for _, s := range all {
		if fits(s) {
			wanted[fmt.Sprintf("socket:[%d]", s.Inode)] = true
		}
	}
	for i := 0; i < len(pids) && len(wanted) > 0; i++ {
		p, err := procfs.NewProc(pids[i])
		if err != nil { // the process has ended
			continue
		}
		targets, _ := p.FileDescriptorTargets()
		for _, target := range targets {
			if wanted[target] {
				return p.PID
			}
		}
	}
	return 0
}
