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
	in, err := withoutBlocking(os.Stdin, syscall.Stdin)
	if err != nil {
		return err
	}
	out, err := withoutBlocking(os.Stdout, syscall.Stdout)
	if err != nil {
		return err
	}
	return Serve(ctx, in, out, dialRaw)
}

// withoutBlocking changes only a pipe. The change of a terminal would outlive this process.
func withoutBlocking(f *os.File, fd int) (*os.File, error) {
	if info, err := f.Stat(); err != nil || info.Mode()&os.ModeNamedPipe == 0 {
		return f, nil
	}
	if err := syscall.SetNonblock(fd, true); err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name(), err)
	}
	return os.NewFile(uintptr(fd), f.Name()), nil
}
