package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/spf13/cobra"

	"lockchaos/internal/cli/appcall"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/app"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/report/document"
)

const watchHelp = `watch is a proxy between your running system and its Redis. It passes on every command unchanged. Point your system at the address that it prints.

For each lock, watch reports how much of the lease the holders use, and which releases come after the lease has expired. Press Ctrl-C to stop it and print the result.`

func watchCommand() *cobra.Command {
	var servers app.Servers
	var metrics string
	var window time.Duration
	cmd := &cobra.Command{
		Use:   "watch --redis ADDRESS [--listen PORT]",
		Short: "Record how a running system uses its locks",
		Long:  watchHelp + seeManual("app"),
		Example: `  chaos watch --redis localhost:6379 --listen 6380
  chaos watch --redis localhost:6379 --listen 6380 --metrics 127.0.0.1:9090`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case len(servers.Redis) == 0 && servers.Postgres == "":
				return errors.New("watch needs the address of a Redis: --redis host:port")
			case window <= 0:
				return fmt.Errorf("--window %v: use a positive time", window)
			}
			if err := appcall.Consent(servers, "record the locks: after each Lua script, a second connection reads the script's keys"); err != nil {
				return err
			}
			return watch(cmd.Context(), cmd.OutOrStdout(), servers, metrics, window)
		},
	}
	flags := cmd.Flags()
	appcall.AddServers(flags, &servers)
	flags.StringVar(&metrics, "metrics", "", "serve metrics for Prometheus at this host:port (default: no metrics)")
	experiment.TimeVar(flags, &window, "window", 10*time.Minute, "report only on this most recent period")
	return cmd
}

func watch(ctx context.Context, out io.Writer, servers app.Servers, metrics string, window time.Duration) error {
	w, err := app.OpenWatcher(ctx, servers, window)
	if err != nil {
		return exit.Harness(err)
	}
	defer w.Close()
	if metrics != "" {
		l, err := net.Listen("tcp", metrics)
		if err != nil {
			return exit.Usage(fmt.Errorf("--metrics: %w", err))
		}
		all := prometheus.NewRegistry()
		all.MustRegister(w)
		server := &http.Server{Handler: promhttp.HandlerFor(all, promhttp.HandlerOpts{}), ReadHeaderTimeout: time.Second}
		go func() { _ = server.Serve(l) }() // ends with Close
		defer server.Close()
		fmt.Fprintf(out, "metrics: http://%s/metrics\n", l.Addr())
	}
	for _, a := range w.Addresses() {
		fmt.Fprintf(out, "%s forwards to %s\n", a[0], a[1])
	}
	<-ctx.Done()
	return w.Document().Terminal(out, document.Screen, show.Columns(out))
}
