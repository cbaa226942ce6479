package cli

import (
	"fmt"
	"log/slog"
	"os"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/libraries"
)

func hostCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "host [library [kind]]",
		Short:  "Run a built-in adapter, which speaks the protocol on standard input and output",
		Args:   cobra.MaximumNArgs(2),
		Hidden: true, // only the harness starts this command
		RunE: func(cmd *cobra.Command, args []string) error {
			library, err := libraries.OfCommand(append([]string{cluster.Self, "host"}, args...))
			if err != nil {
				return exit.Usage(err)
			}
			if library != nil {
				return exit.Harness(library.Start(cmd.Context()))
			}
			if len(args) > 0 {
				h, ok := kits.Find(args[0])
				if !ok {
					return exit.Usage(fmt.Errorf("unknown adapter %q", args[0]))
				}
				return exit.Harness(h.Start(os.Getenv(process.MarkName)))
			}
			slog.SetDefault(slog.New(slog.NewTextHandler(os.Stderr, nil)))
			return exit.Harness(host.Main(cmd.Context()))
		},
	}
}
