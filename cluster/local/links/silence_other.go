//go:build !linux

package links

// dropPackets needs the socket filters of Linux. Elsewhere, keepalives cross a cut.
func dropPackets(int, bool) {}
