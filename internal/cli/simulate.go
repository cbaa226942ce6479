package cli

import (
	"context"
	"io"
	"os"
	"sync"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/sys/worker"
)

// nothingToSave is the value of onSignal for commands without results to save.
func nothingToSave(err error) error { return err }

// simulateUntil calls f in a process that supports virtual time. It exits the program with the exit
// code that f returns. If f does not end soon after a signal, simulateUntil calls onSignal with the
// signal as an error, and prints the error that onSignal returns. onSignal can save results. If it
// is nil, simulateUntil waits until f ends.
func simulateUntil(ctx context.Context, onSignal func(error) error, f func(bubble func(func())) (exitCode int)) {
	if !worker.Inside() {
		os.Exit(exit.Finish(supervise(ctx, os.Args[1:], os.Stdout)))
	}
	if onSignal != nil {
		exitAfter(ctx, onSignal)
	}
	if err := worker.ReportCrashes(); err != nil {
		os.Exit(exit.Finish(exit.Harness(err)))
	}
	vtime.Main(f)
}

// supervise runs this program with args in a child process, and reports a crash.
func supervise(ctx context.Context, args []string, out io.Writer) error {
	code, err := worker.Run(ctx, args, out)
	switch {
	case err != nil:
		return exit.Harness(err)
	case code != 0:
		return exit.Quietly(code) // the child has printed the reason
	}
	return nil
}

// inBubble runs f in virtual time, in a process that otherwise runs real servers.
func inBubble(f func()) { bubbles()(f) }

var bubbles = sync.OnceValue(func() func(func()) {
	ready := make(chan func(func()))
	go vtime.Main(func(bubble func(func())) int {
		ready <- bubble
		select {} // to return would end the program
	})
	return <-ready
})
