package links

import (
	"fmt"
	"net"

	"lockchaos/cluster/local/process"
)

// Refuse makes the kernel refuse new connections to the link, or ends this. Open connections stay.
func (l *Link) Refuse(refuses bool) (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || refuses == (l.listener == nil) {
		return nil
	}
	if refuses {
		l.stopListening()
		l.reserved, err = process.ReservePort(l.addr.Port)
		return err
	}
	listener, err := net.Listen("tcp4", l.Addr())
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
		_ = l.listener.Close()
	}
	if l.reserved != nil {
		l.reserved.Free()
	}
	l.listener, l.reserved = nil, nil
}
