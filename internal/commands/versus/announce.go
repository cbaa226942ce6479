package versus

import (
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

// longestSilence is the time after which announce repeats its line.
const longestSilence = 10 * time.Second

// announce runs a step that prints nothing, and says how far it has come. The step calls count after each of its parts.
func announce(progress io.Writer, name string, parts int, step func(count func())) {
	fmt.Fprintln(progress, name)
	began, over := time.Now(), make(chan struct{})
	var done atomic.Int64
	var printer sync.WaitGroup
	printer.Go(func() {
		for {
			select {
			case <-over:
				return
			case <-time.After(longestSilence):
				fmt.Fprintf(progress, "%s: %d of %d parts done after %.0f s\n", name, done.Load(), parts, time.Since(began).Seconds())
			}
		}
	})
	step(func() { done.Add(1) })
	close(over)
	printer.Wait()
}
