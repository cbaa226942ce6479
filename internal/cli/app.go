package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/commands/app"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/page"
	"lockchaos/internal/text/nearest"
	"lockchaos/internal/text/plural"
)

// appOptions are the flags of the command app.
type appOptions struct {
	servers                                   app.Servers
	series                                    app.Series
	copies                                    app.Twice
	only                                      []string
	twice, verbose, requireAnswer, saveRounds bool
	root                                      string
}

const appHelp = `app tests whether your application's data stays correct when a lock fails. It runs COMMAND many times, with all its side effects, so use test data and mocks of the outside services that it calls.

With --twice, COMMAND is one job or one request. First, app runs two copies of it one after the other. Then it overlaps them: it stops the first copy before a write, lets its lease expire, and runs the second copy. It repeats this for each write or other side effect, such as an outgoing request. It also lets both copies read before the first one writes. An outcome counts as damage if it occurs only when the copies overlap.

Without --twice, COMMAND is a test of yours in which several workers compete for one lock. app runs the test a few times without a fault, and then with each kind of fault.

app starts a private Redis and a private PostgreSQL. It uses a server of yours only if --redis or --postgres names it, and COMMAND then changes the data there. It never uses a server that only the environment names.

In all cases, COMMAND connects through proxies of chaos. It gets their addresses in REDIS_URL, REDIS_ADDR, REDIS_HOST, REDIS_PORT, DATABASE_URL, PGHOST and PGPORT.`

func appCommand() *cobra.Command {
	var o appOptions
	cmd := &cobra.Command{
		Use:   "app [flags] -- COMMAND",
		Short: "Find out whether an expired lock damages your application's data",
		Long:  appHelp + seeManual("app"),
		Example: `  chaos app --twice --setup "python3 migrate.py" -- python3 send_invoices.py
  chaos app --twice --serve "python3 server.py" -- curl -X POST localhost:8000/redeem
  chaos app -- go test -count=1 ./...`,
		Args: needsArgs("a command, for example: chaos app --twice -- python3 job.py", 0),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.series.Args, o.series.Columns = args, show.Columns(cmd.OutOrStdout())
			if o.verbose {
				o.series.Show = cmd.ErrOrStderr()
			}
			if err := o.check(cmd.Flags()); err != nil {
				return exit.Usage(err)
			}
			return o.run(cmd.Context(), cmd.OutOrStdout())
		},
	}
	flags, s := cmd.Flags(), &o.series
	addServers(flags, &o.servers)
	flags.BoolVar(&o.twice, "twice", false, "overlap two copies of a job or request, and compare the outcome")
	flags.StringVar(&o.copies.Serve, "serve", "", "with --twice: a shell `command` that starts your web server; if it and COMMAND contain {port}, each copy gets its own server")
	flags.StringVar(&o.copies.Check, "check", "", "with --twice: a shell `command` that checks the data; it either fails on wrong data, or prints values for chaos to compare")
	flags.IntVar(&o.copies.Stops, "stops", app.DefaultStops, "with --twice: the maximum number of points at which to stop the first copy")
	flags.BoolVar(&o.saveRounds, "save-rounds", false, "also save everything that chaos compared, in rounds.json; that file contains data of your application")
	flags.StringVar(&s.Setup, "setup", "", "a shell `command` that creates the test data once; chaos restores its private servers to that state before each run")
	flags.StringVar(&s.Reset, "reset", "", "a shell `command` that restores your own servers and files before each run")
	flags.StringArrayVar(&o.servers.Through, "through", nil, "put a proxy in front of another TCP service, given as `NAME=ADDRESS`; COMMAND gets the address of the proxy in the variables NAME, NAME_HOST and NAME_PORT")
	flags.BoolVar(&o.requireAnswer, "require-answer", true, "without --twice: exit with code 2 if the test is inconclusive; --require-answer=false gives 0")
	flags.StringArrayVar(&s.Env, "env", nil, "pass the address of a server to COMMAND in another variable, such as CACHE=redis or 'DB=postgresql://{postgres}/{pgdatabase}'; {pguser} and {pgpassword} give the login")
	flags.StringSliceVar(&o.only, "only", nil, "without --twice: run only these experiments: "+strings.Join(faultNames(), ", "))
	flags.IntVar(&s.Quiet, "quiet", 3, "without --twice: how many baseline runs to make, without a fault")
	experiment.TimeVar(flags, &s.Stop, "timeout", 0, "the time limit for one run of COMMAND (default: 30s or more, depending on how long it takes without a fault)")
	flags.StringVar(&o.root, "results", "results/app", "the directory in which to save the reports")
	flags.BoolVarP(&o.verbose, "verbose", "v", false, "show the output of COMMAND")
	return cmd
}

func (o *appOptions) check(flags *pflag.FlagSet) (err error) {
	s := &o.series
	switch {
	case s.Quiet < 1:
		return fmt.Errorf("--quiet %d: at least one run without a fault is needed, to find the locks", s.Quiet)
	case s.Stop < 0 || s.Stop == 0 && flags.Changed("timeout"):
		return fmt.Errorf("--timeout %v: use a positive time", s.Stop)
	case o.copies.Stops < 1:
		return fmt.Errorf("--stops %d: use a positive number", o.copies.Stops)
	case o.twice && (flags.Changed("only") || flags.Changed("quiet")):
		return errors.New("--only and --quiet are for the experiments on a test: leave them out with --twice")
	case o.copies.Serve != "" && strings.Contains(o.copies.Serve, "{port}") != strings.Contains(strings.Join(s.Args, " "), "{port}"):
		return errors.New("write {port} both in --serve and in the command, or in neither")
	}
	for _, name := range []string{"serve", "check", "stops"} {
		if flags.Changed(name) && !o.twice {
			return fmt.Errorf("--%s needs --twice", name)
		}
	}
	places := []string{"{redis}", "{postgres}", "{pguser}", "{pgpassword}", "{pgdatabase}"}
	for _, service := range o.servers.Through {
		name, _, _ := strings.Cut(service, "=")
		places = append(places, "{"+name+"}")
	}
	for _, v := range s.Env {
		name, value, _ := strings.Cut(v, "=")
		if value != "redis" && value != "postgres" && !slices.ContainsFunc(places, func(p string) bool { return strings.Contains(value, p) }) || name == "" {
			return fmt.Errorf("--env %s: use NAME=redis, NAME=postgres, or NAME= and a text with %s", v, strings.Join(places, " or "))
		}
	}
	s.Faults, err = chosenFaults(o.only)
	return err
}

// consent returns an error if a server is on another machine, unless the user has set
// --i-own-these-servers.
func consent(servers app.Servers, what string) error {
	if far := servers.Remote(); len(far) > 0 && !servers.Owned {
		return exit.Usage(fmt.Errorf("these servers are not on this machine, and others may use them: %s. chaos would %s\nTo allow this, add --%s",
			strings.Join(far, ", "), what, call.OwnFlag))
	}
	return nil
}

// addServers adds the flags for the servers of an application.
func addServers(flags *pflag.FlagSet, servers *app.Servers) {
	flags.StringArrayVar(&servers.Redis, "redis", nil, "your own Redis, Sentinel or cluster node, as host:port or a URL; for Redlock, repeat the flag for each server")
	flags.StringVar(&servers.Postgres, "postgres", "", "your own PostgreSQL, as host:port or a URL")
	flags.StringArrayVar(&servers.Listen, "listen", nil, "the port or host:port on which chaos listens for your application's Redis connections; repeat the flag for several servers (default: a free port)")
	flags.StringVar(&servers.ListenPostgres, "listen-postgres", "", "like --listen, but for PostgreSQL connections")
	flags.StringArrayVar(&servers.Names.Locks, "lock", nil, "treat keys that match this `pattern` as locks, such as 'user:*'")
	flags.StringArrayVar(&servers.Names.Ignore, "ignore", nil, "do not treat keys that match this `pattern` as locks; app --twice also leaves matching keys, tables and columns out of its comparison")
	flags.BoolVar(&servers.AnyUser, "any-user", false, "let all users of this machine use the proxies; they may reach your server with your password")
	flags.BoolVar(&servers.Owned, call.OwnFlag, false, "allow chaos to use servers that are not on this machine")
}

func faultNames() []string {
	var names []string
	for _, f := range app.Faults {
		names = append(names, string(f))
	}
	return names
}

func chosenFaults(only []string) ([]app.Fault, error) {
	if len(only) == 0 {
		return app.Faults, nil
	}
	var chosen []app.Fault
	for _, name := range only {
		if !slices.Contains(faultNames(), name) {
			return nil, fmt.Errorf("--only: unknown experiment %q%s", name, nearest.Instead(name, faultNames()))
		}
		chosen = append(chosen, app.Fault(name))
	}
	return chosen, nil
}

func (o *appOptions) run(ctx context.Context, out io.Writer) error {
	if err := consent(o.servers, `run experiments:
  - run the command many times, with all its side effects
  - delete and replace the locks that the command has taken
  - create keys such as lock:card:7~~owner, and delete them at the end of each run
  - hold back writes of the command while a competing worker has the lock`); err != nil {
		return exit.Usage(o.withResetAdvice(err))
	}
	r := app.Heading(o.series.Args, o.twice)
	if err := call.Begin(r, o.root, ""); err != nil {
		return err
	}
	return call.EndWithReports(ctx, r, o.experiment(ctx, r.Dir, out))
}

// withResetAdvice adds --reset to an error if the next call would ask for it.
func (o *appOptions) withResetAdvice(err error) error {
	ownsData := len(o.servers.Redis) > 0 || o.servers.Postgres != ""
	if !o.twice || !ownsData || o.series.Reset != "" {
		return err
	}
	return fmt.Errorf("%w\nchaos never resets your own servers, so also add --reset COMMAND. If the command stores no data on them, use --reset true", err)
}

// experiment runs the command, and saves the result in dir.
func (o *appOptions) experiment(ctx context.Context, dir string, out io.Writer) error {
	m, err := local.Open(ctx)
	if err != nil {
		return exit.Harness(err)
	}
	defer m.Close()
	lab, err := app.Open(ctx, m, o.servers)
	if err != nil {
		return exit.Harness(err)
	}
	defer lab.Close()
	fmt.Fprintln(out, o.serversLine(lab.PostgresError == nil))
	if unused := o.unusedServers(); unused != "" {
		fmt.Fprintln(out, unused)
	}
	if lab.PostgresError != nil {
		fmt.Fprintln(out, "the command gets no PostgreSQL:", lab.PostgresError)
	}
	if o.twice {
		o.copies.Command, o.copies.Start = o.series.Command, o.series.Start
		c, err := lab.Twice(ctx, o.copies, out)
		if err == nil {
			err = o.save(out, dir, c)
		}
		if err != nil {
			return o.failed(err)
		}
		return concludeApp(out, c.Conclusion(), c.Verdict == app.Damage, c.Verdict == app.NoAnswer)
	}
	rep, err := lab.Do(ctx, o.series, out)
	if rep != nil {
		err = errors.Join(err, o.save(out, dir, rep))
	}
	if err != nil {
		return o.failed(err)
	}
	return concludeApp(out, rep.Conclusion(), rep.Broken(), o.requireAnswer && !rep.Answered())
}

// unusedServers says which flag selects a server that only the environment names. It returns "" if there is none.
func (o *appOptions) unusedServers() string {
	redis, postgres := o.servers.Unused()
	var servers, flags []string
	if redis != nil {
		servers, flags = append(servers, "the Redis in "+plural.List(redis, "and")), append(flags, "--redis ADDRESS")
	}
	if postgres != nil {
		servers, flags = append(servers, "the PostgreSQL in "+plural.List(postgres, "and")), append(flags, "--postgres ADDRESS")
	}
	if servers == nil {
		return ""
	}
	return fmt.Sprintf("chaos does not use %s. To test there, and change the data there, pass %s.", strings.Join(servers, ", or "), strings.Join(flags, " and "))
}

// failed returns the error of an experiment. The command may have failed because a private server lacks its data,
// and the test is then inconclusive.
func (o *appOptions) failed(err error) error {
	err = exit.Harness(err)
	if unused := o.unusedServers(); unused != "" && exit.Code(err) == results.ExitUsage {
		return exit.With(results.ExitInconclusive, fmt.Errorf("%w\n%s", err, unused))
	}
	return err
}

// serversLine names the servers that the command gets.
func (o *appOptions) serversLine(hasPostgres bool) string {
	describe := func(server, flag string, addresses ...string) string {
		var places []string
		for _, address := range slices.DeleteFunc(addresses, func(a string) bool { return a == "" }) {
			places = append(places, placeOf(address))
		}
		if places == nil {
			return "a private " + server
		}
		return fmt.Sprintf("your %s at %s (from %s)", server, strings.Join(places, ", "), flag)
	}
	line := "servers: " + describe("Redis", "--redis", slices.Clone(o.servers.Redis)...)
	if hasPostgres {
		line += " and " + describe("PostgreSQL", "--postgres", o.servers.Postgres)
	}
	if len(o.servers.Redis) > 0 || o.servers.Postgres != "" {
		line += "\nThe command runs many times, and changes the data on your servers."
	}
	return line
}

// placeOf returns the host and port or the socket of an address, without its login.
func placeOf(address string) string {
	if !strings.Contains(address, "://") {
		address = "tcp://" + address
	}
	u, err := url.Parse(address)
	if err != nil {
		return "an unknown address"
	}
	return cmp.Or(u.Query().Get("host"), u.Host, "its default address")
}

// appResult is the result of either engine.
type appResult interface {
	Save(dir string) error
	SaveRounds(dir string) error
}

func (o *appOptions) save(out io.Writer, dir string, r appResult) error {
	err := r.Save(dir)
	if err == nil && o.saveRounds {
		err = r.SaveRounds(dir)
	}
	if err == nil {
		fmt.Fprintln(out, "\nreport:", filepath.Join(dir, page.File))
	}
	return err
}

// concludeApp prints the last line, and returns the exit code.
func concludeApp(out io.Writer, conclusion string, damage, open bool) error {
	fmt.Fprintln(out, conclusion)
	switch {
	case damage:
		return exit.Quietly(results.ExitUnexpected)
	case open:
		return exit.Quietly(results.ExitInconclusive)
	}
	return nil
}
