package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/spf13/cobra"

	"lockchaos/cluster/local"
	"lockchaos/cluster/remote"
	"lockchaos/cmd/chaos/internal/exit"
	"lockchaos/internal/secret"
	"lockchaos/results"
)

// checkLimit is the timeout for --check.
const checkLimit = 5 * time.Second

// agentAddr is the default address of an agent.
const agentAddr = "127.0.0.1:7400"

func nodeCommand() *cobra.Command {
	var listen, check, tokenFile string
	cmd := &cobra.Command{
		Use:   "node",
		Short: "Run the agent that starts, controls and stops one server for chaos run --on remote",
		Long: "An agent listens on one port. A runner with the token can make it start a redis-server, a\n" +
			"Sentinel or PostgreSQL. That server listens on the loopback address only, and is reached through\n" +
			"the port of the agent. It ends when the runner disconnects or the agent ends.",
		Example: "  chaos node --listen :7400 --token-file /run/secrets/token\n  chaos node --check 127.0.0.1:7400 --token-file /run/secrets/token",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			token, err := secret.Read(tokenFile)
			if err != nil {
				return exit.Usage(err)
			}
			if check != "" {
				if err := remote.CheckAddress(check); err != nil {
					return exit.Usage(fmt.Errorf("--check %w", err))
				}
				ctx, cancel := context.WithTimeoutCause(ctx, checkLimit, fmt.Errorf("no answer within %s", checkLimit))
				defer cancel()
				h, err := remote.AskHealth(ctx, check, token)
				if err != nil && ctx.Err() != nil {
					err = context.Cause(ctx)
				}
				if err != nil {
					return exit.Harness(fmt.Errorf("agent at %s: %w", check, err))
				}
				fmt.Fprintln(cmd.OutOrStdout(), h)
				return nil
			}
			if err := token.MayListen(listen); err != nil {
				return exit.Usage(fmt.Errorf("--listen %w", err))
			}
			slog.SetDefault(slog.New(slog.NewTextHandler(os.Stderr, nil)))
			machine, err := local.Open(ctx)
			if err != nil {
				return exit.Harness(err)
			}
			defer machine.Close()
			said := func(addr string) { fmt.Fprintln(cmd.OutOrStdout(), "listening on", addr) }
			if err := remote.NewAgent(ctx, machine, token, results.Commit).Serve(ctx, listen, said); err != nil {
				return exit.Harness(err)
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&listen, "listen", agentAddr, "address to listen on; an address that other machines can reach needs a token")
	cmd.Flags().StringVar(&check, "check", "", "check the agent at that address, and exit")
	addTokenFile(cmd.Flags(), &tokenFile)
	return cmd
}
