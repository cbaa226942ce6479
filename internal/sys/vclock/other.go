//go:build !linux || !(amd64 || arm64)

package vclock

const supported = false

func counterRate() uint64 { return 0 }
