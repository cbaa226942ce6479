// Package cli has the command line of chaos. Each command parses its flags, and calls a package.
package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9/logging"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lockchaos/internal/cli/exit"
	_ "lockchaos/internal/client/locks/etcd"
	_ "lockchaos/internal/client/locks/nats"
	_ "lockchaos/internal/client/locks/postgres"
	_ "lockchaos/internal/client/locks/zookeeper"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/sys/gate"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/program"
)

// viaVariable hands the name of the calling script on to our child processes, which also propose commands.
const viaVariable = "LOCKCHAOS_VIA"

// Main runs the program, and exits.
func Main() {
	program.Called(os.Args[0])
	if len(os.Args) > 1 && strings.HasPrefix(os.Args[1], program.ViaFlag) {
		_ = os.Setenv(viaVariable, strings.TrimPrefix(os.Args[1], program.ViaFlag)) // an argument is a valid value
		os.Args = slices.Delete(os.Args, 1, 2)
	}
	if script := os.Getenv(viaVariable); script != "" {
		program.CalledVia(script)
	}
	os.Exit(run(os.Args[1:]))
}

// firstSteps is the output of a call without arguments. Its commands need nothing that "make chaos" does not install.
const firstSteps = `chaos tests distributed locks under faults. Start with one of these:

  %[1]s hammer                          compare Redis, Sentinel and Redlock
  %[1]s versus                          find each lock's worst case, and its fix
  %[1]s explore --lock redsync-single   search the library redsync for bugs

On a machine without Redis, add --on sim to use a simulation.
%[1]s --help lists all commands.
`

func run(args []string) int {
	if len(args) == 0 {
		_, err := fmt.Printf(firstSteps, program.Name())
		return exit.Finish(err)
	}
	if args[0] == "version" {
		return exit.Finish(exit.Usage(errors.New(`unknown command "version", did you mean --version?`)))
	}
	ctx, stop := interruptible()
	defer stop()
	gate.Close()
	cmd := root()
	cmd.SetArgs(args)
	return exit.Finish(exit.WithSignal(ctx, cmd.ExecuteContext(ctx)))
}

// sameSignal is the time within which repeated signals count as one. The command timeout sends
// SIGTERM twice: to its child, and to the process group.
const sameSignal = 500 * time.Millisecond

// interruptible returns a context that the first signal cancels, so that the program can clean up.
// A later signal ends the program and its children at once. A lack of memory cancels it, too.
func interruptible() (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(context.Background())
	// Catch SIGPIPE, so that the program continues if the reader of its output ends, as in chaos run |
	// head -1. Do not use signal.Ignore, because children would inherit it.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	go func() {
		<-signals
		cancel(exit.ErrInterrupted)
		time.Sleep(sameSignal)
		signal.Reset(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	}()
	keepWithinMemory(cancel)
	return exit.Refusable(ctx), func() { cancel(nil) }
}

// grace is how long a simulated run may continue after a signal.
const grace = time.Second

// exitAfter exits the program soon after ctx is cancelled. This ends a simulation, which runs in
// virtual time and cannot see ctx. A simulation has nothing to clean up. onSignal can save results
// before the exit.
func exitAfter(ctx context.Context, onSignal func(error) error) {
	go func() {
		<-ctx.Done()
		time.Sleep(grace)
		os.Exit(exit.Finish(onSignal(context.Cause(ctx))))
	}()
}

// release is the number of this version. For a package, the linker sets it (-ldflags -X).
var release = "0.13.0"

// version returns the release, the commit, and the versions that can change a verdict.
func version() string {
	m := results.ThisMachine("")
	commit := m.Commit
	if commit == "" {
		commit = "unknown"
	} else if m.Dirty {
		commit += " with changes"
	}
	return fmt.Sprintf("%s, commit %s\n%s\nredsync %s\ngo-redis %s", release, commit, m.Go,
		m.Modules["github.com/go-redsync/redsync/v4"], m.Modules["github.com/redis/go-redis/v9"])
}

// needsArgs checks the number of arguments. The minimum is 1. The maximum is the value of most, or
// unlimited if most is 0.
func needsArgs(what string, most int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) == 0:
			return fmt.Errorf("%s needs %s", cmd.Name(), what)
		case most > 0 && len(args) > most:
			return fmt.Errorf("%s accepts only %s, but got %q", cmd.Name(), what, args)
		}
		return nil
	}
}

const rootHelp = `chaos tests distributed locks under faults. Several workers use a lock to protect some data, while chaos pauses workers, restarts servers or partitions the network. It then shows whether mutual exclusion was violated, why, and whether a fencing token or compare-and-set would have protected the data.`

func root() *cobra.Command {
	cmd := &cobra.Command{
		Use:           "chaos",
		Short:         "Test distributed locks under faults",
		Long:          rootHelp + seeManual("start"),
		Version:       version(),
		SilenceErrors: true,
		SilenceUsage:  true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			// Disable the log of the Redis client. It reports servers that are down, which is normal in a
			// run. Hosts keep this log, because their standard error is saved in the logs of the run.
			if cmd.Name() != "host" {
				logging.Disable()
			}
			return rejectEmpty(cmd.Flags())
		},
	}
	cmd.SetFlagErrorFunc(explainFlag)
	cmd.SetOut(clean.NewScreen(os.Stdout))
	cmd.SetHelpFunc(printHelp)
	group := func(title string, commands ...*cobra.Command) {
		cmd.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
		for _, c := range commands {
			c.GroupID = title
			c.Example = strings.ReplaceAll(c.Example, "  chaos ", "  "+program.Name()+" ")
		}
		cmd.AddCommand(commands...)
	}
	group("Compare locks under faults", hammerCommand(), versusCommand())
	group("Judge your own risk", adviseCommand(), oddsCommand(), pausesCommand())
	group("Test a lock", initCommand(), exploreCommand(), refusingFailureFiles(runCommand()), listCommand(), lintCommand(), withLatest(replayCommand()), withLatest(shrinkCommand()))
	group("Test an application", appCommand(), watchCommand(), inventoryCommand())
	group("Read results", withLatest(reportCommand()), withFailureFiles(compareCommand()), withFailureFiles(withLatest(checkCommand())),
		refusingFailureFiles(withLatest(mergeCommand())), serveCommand(), cleanCommand())
	group("Set up machines", doctorCommand(), nodeCommand())
	cmd.AddCommand(playCommand(), hostCommand())
	return cmd
}

// rejectEmpty rejects flags with an empty value. An empty value usually means that a shell variable
// was not set.
func rejectEmpty(flags *pflag.FlagSet) error {
	var err error
	flags.Visit(func(f *pflag.Flag) {
		if err == nil && blank(f.Value) {
			_, usage := pflag.UnquoteUsage(f)
			err = exit.Usage(fmt.Errorf("--%s is empty: %s", f.Name, usage))
		}
	})
	return err
}

func blank(v pflag.Value) bool {
	list, ok := v.(pflag.SliceValue)
	if !ok {
		return strings.TrimSpace(v.String()) == ""
	}
	words := list.GetSlice()
	return len(words) == 0 || slices.ContainsFunc(words, func(w string) bool { return strings.TrimSpace(w) == "" })
}
