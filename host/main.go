package host

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"syscall"

	"github.com/redis/go-redis/v9/logging"
)

// Main runs the built-in host as a program, on its standard input and output.
//
// One processor is enough, because the host mostly waits for its nodes. It reads standard input
// through Go's network poller. Otherwise a blocked read would occupy a thread, and each request
// would cost two thread switches.
func Main(ctx context.Context) error {
	runtime.GOMAXPROCS(1)
	logging.Enable() // the simulation disables the log of go-redis
	in := os.Stdin
	// Do not change the mode of a terminal, because the change would outlive this process.
	if info, err := in.Stat(); err == nil && info.Mode()&os.ModeNamedPipe != 0 {
		if err := syscall.SetNonblock(0, true); err != nil {
			return fmt.Errorf("standard input: %w", err)
		}
		in = os.NewFile(0, "standard input")
	}
	return Serve(ctx, in, os.Stdout, Dial)
}
