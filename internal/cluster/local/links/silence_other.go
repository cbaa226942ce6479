//go:build !linux

package links

// dropPackets needs a socket option of Linux. Elsewhere, keepalives cross a cut.
func dropPackets(int, bool) {}
