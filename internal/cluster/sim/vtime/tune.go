package vtime

import (
	"os"
	"runtime"
	"runtime/debug"
	"sync"

	"lockchaos/internal/sys/cgroup"
)

// Tune prepares the Go runtime of this process for simulations. It changes only their speed. Main
// calls it.
func Tune() { tune() }

var tune = sync.OnceFunc(func() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400) // fewer garbage collections make runs a sixth faster
	}
	if os.Getenv("GOMEMLIMIT") == "" { // near the limit of a container, garbage must go sooner
		debug.SetMemoryLimit(cgroup.Memory(os.DirFS("/")) / 4 * 3)
	}
	sleepDeep()
})

// A library starts a goroutine for each command. Such a goroutine runs a Lua machine, and needs
// more than its first 2 KB of stack. Growing the stack twice took a seventh of a simulation's time.
// At each garbage collection, the runtime sets the first stack size to the average use of all
// goroutines. So sleeping goroutines with large stacks raise the first stack size.
const (
	sleepers   = 128
	sleepStack = 6 << 10 // bytes; the size is the next power of two
)

func sleepDeep() {
	var started sync.WaitGroup
	started.Add(sleepers)
	never := make(chan struct{})
	for i := range sleepers {
		go sleepOn(i, &started, never)
	}
	started.Wait()
	runtime.GC()
}

//go:noinline
func sleepOn(i int, started *sync.WaitGroup, never chan struct{}) byte {
	var room [sleepStack]byte
	started.Done()
	<-never
	return room[i]
}
