package witness

import "net"

// Guarded reports whether the current command of a connection from New is in a transaction after
// WATCH. Only the function decide of that connection may call it.
func Guarded(c net.Conn) bool {
	w, ok := c.(*conn)
	return ok && w.requests.watching && w.requests.multi
}
