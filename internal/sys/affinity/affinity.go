// Package affinity keeps threads that take turns on one core. To wake a thread on another core costs several
// times as much, above all in a virtual machine. Only Linux has an implementation, and no result depends on it.
package affinity

// Core is the number of a processor.
type Core int

// Any leaves the choice to the kernel.
const Any Core = -1
