//go:build !linux || !amd64

package vclock

const supported = false
