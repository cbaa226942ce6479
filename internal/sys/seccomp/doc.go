// Package seccomp makes Linux stop a thread for its tracer at selected system calls.
package seccomp
