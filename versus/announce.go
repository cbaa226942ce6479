package versus

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// longestSilence is the time after which announce repeats its line.
const longestSilence = 30 * time.Second

// announce runs a step that prints nothing, and names it until it ends. On a busy machine, that can take minutes.
func announce(progress io.Writer, name string, step func()) {
	fmt.Fprintln(progress, name)
	began, over := time.Now(), make(chan struct{})
	var printer sync.WaitGroup
	printer.Go(func() {
		for {
			select {
			case <-over:
				return
			case <-time.After(longestSilence):
				fmt.Fprintf(progress, "still %s, after %.0f s\n", name, time.Since(began).Seconds())
			}
		}
	})
	step()
	close(over)
	printer.Wait()
}
