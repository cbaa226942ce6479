//go:build !linux

package affinity

// Cores returns only Any.
func Cores() []Core { return []Core{Any} }

// Enter does nothing.
func (Core) Enter() (leave func()) { return func() {} }

// Await does nothing.
func Await(uintptr) {}
