// Package tracee reaches into a child process on Linux: it gets the right to trace it, and replaces its clock functions.
package tracee
