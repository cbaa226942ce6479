package links

import "net"

// A link drops bytes, but its own kernel still acknowledges them, and answers keepalives. This file hides the
// kernel from a server that relies on keepalives.

// isSilent reports whether such a server must hear nothing at all.
func (l *Link) isSilent(rs *ruleSet) bool {
	return l.protocol.KeepAlive && rs.cut[requests] && rs.cut[replies]
}

// followCut drops the server's packets while the link is cut in both directions. Link.mu must be held.
func (c *conn) followCut() {
	if !c.link.protocol.KeepAlive {
		return
	}
	setDeaf(c.server, c.link.isSilent(c.link.rules.Load()))
}

// Deafen drops each packet that the other end of a connection sends from now on. It works only on Linux.
func Deafen(c *net.TCPConn) { setDeaf(c, true) }

func setDeaf(c *net.TCPConn, deaf bool) {
	if raw, err := c.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { dropPackets(int(fd), deaf) }) // the connection may be closed already
	}
}
