package main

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

	"lockchaos/app"
	"lockchaos/cmd/chaos/internal/exit"
)

func watchCommand() *cobra.Command {
	var servers app.Servers
	var metrics string
	var window time.Duration
	cmd := &cobra.Command{
		Use:   "watch --redis ADDRESS --listen PORT",
		Short: "Record how a running system uses its locks",
		Long: "watch is a proxy between a system and its Redis, and passes on each command unchanged. Configure the system to use\n" +
			"the address of watch. For each lock, it reports how much of the TTL is used, and which releases\n" +
			"come too late. Ctrl-C ends it and prints the result.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case len(servers.Redis) == 0 && servers.Postgres == "":
				return errors.New("watch needs the address of a Redis: --redis host:port")
			case window <= 0:
				return fmt.Errorf("--window %v: use a positive time", window)
			}
			if err := consent(servers, "record the locks: after a script, a second connection reads its keys"); err != nil {
				return err
			}
			return watch(cmd.Context(), cmd.OutOrStdout(), servers, metrics, window)
		},
	}
	flags := cmd.Flags()
	addServers(flags, &servers)
	flags.StringVar(&metrics, "metrics", "", "the address for Prometheus, as host:port (default: none)")
	flags.DurationVar(&window, "window", 10*time.Minute, "length of the time window that the result covers")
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
	w.Write(out)
	return nil
}
