package cli

import (
	"github.com/spf13/cobra"

	"lockchaos/internal/cli/appcall"
	"lockchaos/internal/cli/exit"
)

const appHelp = `app tests whether your application's data stays correct when a lock fails. It runs COMMAND many times, with all its side effects, so use test data and mocks of the outside services that it calls.

With --twice, COMMAND is one job or one request. First, app runs two copies of it one after the other. Then it overlaps them: it stops the first copy before a write, lets its lease expire, and runs the second copy. It repeats this for each write or other side effect, such as an outgoing request. It also lets both copies read before the first one writes. Then one copy runs, and loses the reply to each write in turn. With --faults kill, it is also killed after each write, and runs again. An outcome counts as damage if undisturbed runs never give it.

Without --twice, COMMAND is a test of yours in which several workers compete for one lock. app runs the test a few times without a fault, and then with each kind of fault.

app starts a private Redis and a private PostgreSQL. It uses a server of yours only if --redis or --postgres names it, and COMMAND then changes the data there. It never uses a server that only the environment names.

In all cases, COMMAND connects through proxies of chaos. It gets their addresses in REDIS_URL, REDIS_ADDR, REDIS_HOST, REDIS_PORT, DATABASE_URL, PGHOST and PGPORT.`

func appCommand() *cobra.Command {
	var o appcall.Options
	cmd := &cobra.Command{
		Use:   "app [flags] -- COMMAND",
		Short: "Find out whether an expired lock damages your application's data",
		Long:  appHelp + seeManual("app"),
		Example: `  chaos app --twice --setup "python3 migrate.py" -- python3 send_invoices.py
  chaos app --twice --faults overlap,lost-reply,kill -- python3 ship.py --order 7
  chaos app --twice --serve "python3 server.py" -- curl -X POST localhost:8000/redeem
  chaos app -- go test -count=1 ./...`,
		Args: needsArgs("a command, for example: chaos app --twice -- python3 job.py", 0),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := o.Read(cmd.Flags(), args); err != nil {
				return exit.Usage(err)
			}
			return o.Run(cmd.Context(), cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}
	o.AddFlags(cmd.Flags())
	return cmd
}
