package input

import (
	"sync/atomic"
	"unsafe"
)

var beforeAllocating atomic.Pointer[func(bytes int64)]

// BeforeAllocating sets a check for each large allocation of Make. If the system refuses one, Go dumps its stacks and
// exits with 2, so the check must end the program first.
func BeforeAllocating(check func(bytes int64)) { beforeAllocating.Store(&check) }

// Make returns an empty slice whose capacity depends on the size of a file.
func Make[T any](capacity int) []T {
	const large = 1 << 20
	var item T
	bytes := int64(capacity) * int64(unsafe.Sizeof(item))
	if check := beforeAllocating.Load(); check != nil && bytes >= large {
		(*check)(bytes)
	}
	return make([]T, 0, capacity)
}
