package links

import (
	"fmt"
	"net"
	"syscall"

	"lockchaos/internal/cluster/local/process"
)

// Refuse makes the kernel refuse new connections to the link, or ends this. Open connections stay.
func (l *Link) Refuse(refuses bool) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refuses = refuses
	return l.answerDials()
}

// answerDials makes the kernel accept, refuse or ignore new connections. Link.mu must be held.
func (l *Link) answerDials() error {
	silent := l.rules.Load().silent
	defer func() {
		setDeaf(l.listener, silent)
		setDeaf(l.front, silent)
	}()
	refuses := l.refuses && !silent // only a listener can be deaf
	if l.closed || refuses == (l.listener == nil) {
		return nil
	}
	if refuses {
		l.stopListening()
		l.reserved, _ = process.ReservePort(l.addr.Port) // dials fail without it, too
		return nil
	}
	listener, err := Listen(l.Addr())
	if err != nil {
		return fmt.Errorf("%s: %w", l.title, err)
	}
	l.stopListening()
	l.listener = listener
	l.wg.Go(func() { l.accept(listener) })
	return nil
}

// stopListening frees the port. Link.mu must be held.
func (l *Link) stopListening() {
	if l.listener != nil {
		shutDown(l.listener)
		_ = l.listener.Close()
	}
	if l.reserved != nil {
		l.reserved.Free()
	}
	l.listener, l.reserved = nil, nil
}

// shutDown also ends the listening of a copy of the socket, which each child process has until its exec.
func shutDown(listener net.Listener) {
	withSocket(listener, func(fd int) { _ = syscall.Shutdown(fd, syscall.SHUT_RDWR) })
}
