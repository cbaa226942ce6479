package incoming

import (
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// exhausted fails three times for lack of descriptors, accepts one connection, and is then closed.
type exhausted struct {
	net.Listener
	calls int
}

func (l *exhausted) Accept() (net.Conn, error) {
	l.calls++
	switch {
	case l.calls <= 3:
		return nil, syscall.EMFILE
	case l.calls == 4:
		return new(net.TCPConn), nil
	}
	return nil, net.ErrClosed
}

func TestAllWaitsWhileDescriptorsAreMissing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		accepted, failures := 0, 0
		for range All(new(exhausted), func(error) { failures++ }) {
			accepted++
		}
		if waited := time.Since(began); accepted != 1 || failures != 3 || waited != 3*pause {
			t.Errorf("%d connections and %d failures in %s", accepted, failures, waited)
		}
	})
}
