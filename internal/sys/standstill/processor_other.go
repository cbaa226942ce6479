//go:build !unix

package standstill

import "time"

// processorTime is unknown in a browser.
func processorTime() time.Duration { return 0 }
