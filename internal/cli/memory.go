package cli

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"runtime/debug"
	"time"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/sys/cgroup"
	"lockchaos/internal/text/input"
)

// keepWithinMemory makes the garbage go sooner near a limit of memory. If that is not enough, it cancels while the
// call can still save its counts. If the memory grows on, it ends the program: Go would dump its stacks, and the kernel
// would kill it without a word.
func keepWithinMemory(cancel context.CancelCauseFunc) {
	const look, tight, full = 5 * time.Millisecond, 0.85, 0.93
	root := os.DirFS("/")
	input.BeforeAllocating(func(bytes int64) { exitUnlessFree(root, bytes) })
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(cgroup.Memory(root) / 3 * 2)
	}
	for _, limit := range cgroup.Limits(root) {
		err := outOfMemory(limit)
		go func() {
			for {
				share := float64(limit.Used(root)) / float64(limit.Bytes)
				if share > full {
					os.Exit(exit.Finish(err))
				}
				if share > tight {
					cancel(err)
				}
				time.Sleep(max(look, time.Duration((tight-share)*float64(limit.Bytes))/4)) // no call takes 4 bytes in a nanosecond
			}
		}()
	}
}

// exitUnlessFree ends the program before one allocation that the system may refuse. No watch of the memory is fast enough for that.
func exitUnlessFree(root fs.FS, bytes int64) {
	for _, limit := range cgroup.Limits(root) {
		if !limit.Refuses || bytes <= limit.Bytes-limit.Used(root) {
			continue
		}
		var heap runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&heap)
		if bytes > int64(heap.HeapIdle)/2 { // the free part of the heap is not in one piece
			os.Exit(exit.Finish(outOfMemory(limit)))
		}
	}
}

func outOfMemory(limit cgroup.Limit) error {
	return exit.Harness(fmt.Errorf("out of memory: %s allows %d MB. Raise that limit, or use a smaller input, fewer workers or fewer --jobs", limit.Name, limit.Bytes>>20))
}
