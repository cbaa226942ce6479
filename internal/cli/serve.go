package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/cli/serve"
	"lockchaos/internal/cli/serve/play"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/sys/peer"
	"lockchaos/internal/sys/secret"
)

type serveFlags struct {
	addr    string
	results string
	public  bool
	token   string
	hosts   []string
}

// playLimit is the timeout for a simulation in the playground. closeLimit is the timeout for the
// last responses after a signal.
const (
	playLimit  = 5 * time.Second
	closeLimit = 2 * time.Second
)

const serveHelp = `serve starts a web server that shows your saved results. It also has a playground, where you add faults to a simulated lock and see what happens. By default, only your user on this machine can connect. To let other machines connect, pass --public and give an access token.`

func serveCommand() *cobra.Command {
	var f serveFlags
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Browse saved results in a local web page",
		Long:  serveHelp,
		Example: `  chaos serve
  chaos serve --addr 127.0.0.1:9000 --results /tmp/runs
  chaos serve --addr 0.0.0.0:8080 --public --token-file token --host bench.example.com`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return f.serve(cmd.Context(), cmd.OutOrStdout())
		},
	}
	cmd.Flags().StringVar(&f.addr, "addr", "127.0.0.1:8080", "the address to listen on; port 0 means any free port")
	cmd.Flags().StringVar(&f.results, "results", results.DefaultRoot, "the directory with the saved results, or a failure file")
	cmd.Flags().BoolVar(&f.public, "public", false, "allow an address that other machines can reach; this needs an access token")
	addTokenFile(cmd.Flags(), &f.token)
	cmd.Flags().StringSliceVar(&f.hosts, "host", nil, "another host name under which browsers may reach this server")
	return cmd
}

func (f serveFlags) serve(ctx context.Context, out io.Writer) error {
	if err := serve.CheckAddr(f.addr, f.public); err != nil {
		return exit.Usage(fmt.Errorf("--addr %q: %w", f.addr, err))
	}
	token, err := secret.Read(f.token)
	if err != nil {
		return exit.Usage(err)
	}
	if err := token.MayListen(f.addr); err != nil {
		return exit.Usage(fmt.Errorf("--addr %w", err))
	}
	shown := f.results
	if failure.Is(f.results) {
		opened, err := openFailure(f.results)
		if err != nil {
			return err
		}
		defer opened.Close()
		f.results = opened.Root
	}
	if info, err := os.Stat(f.results); err == nil && !info.IsDir() {
		return exit.Usage(fmt.Errorf("--results %q is not a directory", f.results))
	}
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", f.addr)
	if err != nil {
		return exit.Usage(fmt.Errorf("--addr: %w", err))
	}
	if err := serve.CheckAddr(l.Addr().String(), f.public); err != nil { // f.addr may be a host name, so also check the address that it resolved to
		return errors.Join(exit.Usage(fmt.Errorf("--addr %q: %w", f.addr, err)), l.Close())
	}
	worker := play.NewWorker(playerCommand, playLimit)
	defer worker.Close()
	machine := results.ThisMachine("simulated")
	machine.Clock = "simulated"
	s := &http.Server{
		Handler:           serve.New(serve.Options{Root: f.results, Hosts: f.hosts, Public: f.public, Token: token, Player: play.Player{Simulator: worker, Machine: machine}}),
		ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second, WriteTimeout: time.Minute, IdleTimeout: time.Minute,
		MaxHeaderBytes: 16 << 10,
	}
	if token.Absent() {
		s.ConnContext = refuseStrangers
	}
	if _, err := fmt.Fprintf(out, "http://%s/ shows %s; Ctrl-C ends it\n", l.Addr(), shown); err != nil {
		return exit.Harness(errors.Join(err, l.Close()))
	}
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(l) }()
	select {
	case err := <-ended:
		return exit.Harness(fmt.Errorf("serve: %w", err))
	case <-ctx.Done():
	}
	last, cancel := context.WithTimeout(context.Background(), closeLimit)
	defer cancel()
	if err := s.Shutdown(last); err != nil {
		_ = s.Close() // the timeout is over, so ignore the remaining clients
	}
	return nil // a signal is the normal way to end the server
}

// refuseStrangers closes a connection of another user. It admits root, who can read the results anyway, because
// port forwarders such as that of Kubernetes run as root.
func refuseStrangers(ctx context.Context, c net.Conn) context.Context {
	if err := peer.Admit(c); err != nil && !peer.IsRoot(c) {
		slog.Warn("refused a connection: to admit other users, pass --token-file or set "+peer.AnyUserVariable+"=1", "error", err)
		_ = c.Close()
	}
	return ctx
}

// player is the name of the hidden command that runs simulations for serve.
const player = "play-tasks"

// playerCommand returns a command that starts this program again. On Linux, that works even if the
// file of the program was replaced.
func playerCommand() *exec.Cmd {
	self := "/proc/self/exe"
	if runtime.GOOS != "linux" {
		self, _ = os.Executable() // after an error, cmd.Start fails
	}
	cmd := exec.Command(self, player)
	cmd.Args[0] = os.Args[0] // the child suggests commands by this name
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1")
	return cmd
}

func playCommand() *cobra.Command {
	return &cobra.Command{
		Use: player, Hidden: true, Args: cobra.NoArgs,
		Short: "Run simulations for chaos serve; requests come on standard input",
		Run: func(cmd *cobra.Command, _ []string) {
			exitAfter(cmd.Context(), nothingToSave)
			vtime.Main(func(bubble func(func())) int {
				return exit.Finish(exit.Harness(play.Loop(os.Stdin, os.Stdout, func() { os.Exit(results.ExitExpected) }, bubble)))
			})
		},
	}
}
