// Package incoming accepts the connections of a listener.
package incoming

import (
	"errors"
	"iter"
	"net"
	"time"
)

// pause is the wait after a failed Accept. Without file descriptors, each Accept fails at once.
const pause = 10 * time.Millisecond

// All yields each connection until the listener is closed. failed gets the other errors, and may be nil.
func All(l net.Listener, failed func(error)) iter.Seq[net.Conn] {
	return func(yield func(net.Conn) bool) {
		for {
			c, err := l.Accept()
			switch {
			case errors.Is(err, net.ErrClosed):
				return
			case err != nil:
				if failed != nil {
					failed(err)
				}
				time.Sleep(pause)
			case !yield(c):
				return
			}
		}
	}
}
