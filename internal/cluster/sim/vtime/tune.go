package vtime

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

// Tune prepares the Go runtime of this process for simulations. It changes only their speed. Main
// calls it.
func Tune() { tune() }

var tune = sync.OnceFunc(func() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400) // fewer garbage collections make runs a sixth faster
		limitGarbage(debug.SetMemoryLimit(-1))
	}
	sleepDeep()
})

// limitGarbage keeps a large heap from growing fivefold. It calls itself after each collection. most is the limit of the
// process.
func limitGarbage(most int64) {
	const least, ofRuntime = 224 << 20, 32 << 20
	used := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}}
	metrics.Read(used)
	needed := int64(2*used[0].Value.Uint64()+used[1].Value.Uint64()) + ofRuntime
	debug.SetMemoryLimit(min(most, max(least, needed)))
	runtime.AddCleanup(new([64]byte), limitGarbage, most)
}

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
