//go:build !linux

package links

// dropPackets needs a socket option of Linux. Elsewhere, dials and keepalives cross a cut.
func dropPackets(int, bool) {}

func receivedPackets(int) uint32 { return 0 }
