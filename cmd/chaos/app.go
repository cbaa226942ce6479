package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lockchaos/app"
	"lockchaos/cluster/local"
	"lockchaos/cmd/chaos/internal/call"
	"lockchaos/cmd/chaos/internal/exit"
	"lockchaos/internal/nearest"
	"lockchaos/report/page"
	"lockchaos/results"
)

// appOptions are the flags of the command app.
type appOptions struct {
	servers                                   app.Servers
	flagged                                   app.Servers // without those of the environment
	series                                    app.Series
	copies                                    app.Twice
	only                                      []string
	twice, verbose, requireAnswer, saveRounds bool
	root                                      string
}

func appCommand() *cobra.Command {
	var o appOptions
	cmd := &cobra.Command{
		Use:   "app [flags] -- COMMAND",
		Short: "Find out whether an expired lock damages the data of your application",
		Long: "app really runs COMMAND many times, with all its effects. Use test data, and mocks of your vendors.\n\n" +
			"With --twice, COMMAND is one job or one request. Two copies run one after the other, and then\n" +
			"overlapped: the first stops before each of its effects in turn, its lease ends, and the second\n" +
			"runs. An outcome that no serial order gives is damage. Exit code: 1 damage, 0 none, 2 no answer.\n\n" +
			"Without --twice, COMMAND is a test in which several clients want one lock. It runs a few times\n" +
			"without a fault, and then with each fault of its locks.\n\n" +
			"The command gets the addresses of its servers in REDIS_URL, REDIS_ADDR, REDIS_HOST, REDIS_PORT,\n" +
			"DATABASE_URL, PGHOST and PGPORT. If you set them, chaos uses the servers that they name.\n" +
			"Without them, and without --redis and --postgres, it starts private servers.",
		Example: `  chaos app --twice --setup "python3 manage.py migrate" -- python3 manage.py send_invoices
  chaos app --twice --serve "python3 server.py" -- curl -X POST localhost:8000/redeem
  chaos app --require-answer -- go test -count=1 ./...`,
		Args: needsArgs("a command, for example: chaos app --twice -- python3 job.py", 0),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.series.Args = args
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
	flags.BoolVar(&o.twice, "twice", false, "overlap two copies of a job or request, and compare the outcome; needs no test")
	flags.StringVar(&o.copies.Serve, "serve", "", "with --twice: a shell `command` that starts the server for the request; with {port}, each copy gets its own")
	flags.StringVar(&o.copies.Check, "check", "", "with --twice: a shell `command` that fails if the data is wrong, or prints values to compare")
	flags.IntVar(&o.copies.Stops, "stops", app.DefaultStops, "with --twice: the maximum number of points at which the first copy is stopped")
	flags.BoolVar(&o.saveRounds, "save-rounds", false, "also save all that was judged, as rounds.json; it holds the data of your application")
	flags.StringVar(&s.Setup, "setup", "", "a shell `command` that creates the starting state once; private servers are restored to it")
	flags.StringVar(&s.Reset, "reset", "", "a shell `command` that restores the starting state of your own servers and files before each run")
	flags.StringArrayVar(&o.servers.Through, "through", nil, "another TCP service, as `NAME=ADDRESS`; the command gets the address of a relay in NAME, NAME_HOST and NAME_PORT")
	flags.BoolVar(&o.requireAnswer, "require-answer", false, "end with exit code 2 if nothing was proved")
	flags.StringArrayVar(&s.Env, "env", nil, "a variable that gets an address or a login, as NAME=redis or 'NAME=postgresql+asyncpg://{pguser}:{pgpassword}@{postgres}/{pgdatabase}'")
	flags.StringSliceVar(&o.only, "only", nil, "run only these experiments: "+strings.Join(faultNames(), ", "))
	flags.IntVar(&s.Quiet, "quiet", 3, "number of runs without a fault")
	flags.DurationVar(&s.Stop, "timeout", 0, "maximum time for one run of the command (default: at least 30 s plus five times a run without a fault)")
	flags.StringVar(&o.root, "results", "results/app", "directory for the reports")
	flags.BoolVarP(&o.verbose, "verbose", "v", false, "show the output of the command")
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
	flags.StringArrayVar(&servers.Redis, "redis", nil, "the application's Redis, Sentinel or cluster node, as host:port or a URL; repeat the flag for the servers of a Redlock")
	flags.StringVar(&servers.Postgres, "postgres", "", "the application's PostgreSQL, as host:port or a URL")
	flags.StringArrayVar(&servers.Listen, "listen", nil, "the address that the application uses for its Redis, as port or host:port (default: a free port); repeat the flag for several servers")
	flags.StringVar(&servers.ListenPostgres, "listen-postgres", "", "the same for its PostgreSQL")
	flags.StringArrayVar(&servers.Names.Locks, "lock", nil, "a `pattern` for keys that are locks, such as 'user:*'")
	flags.StringArrayVar(&servers.Names.Ignore, "ignore", nil, "a `pattern` for keys that are no locks; app --twice also leaves such keys, tables and columns out of the comparison")
	flags.BoolVar(&servers.AnyUser, "any-user", false, "let other users of this machine use the proxies, even where chaos logs in for them")
	flags.BoolVar(&servers.Owned, call.OwnFlag, false, "allow the use of servers that are not on this machine")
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
	o.flagged = o.servers
	o.servers.FillFromEnv(os.Getenv)
	if err := consent(o.servers, `make experiments:
  - run the command many times, with all its effects
  - delete and replace the locks that the command has taken
  - create keys such as lock:card:7~~owner, and delete them at the end of each run
  - hold back writes of the command while a rival works`); err != nil {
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
	return fmt.Errorf("%w\nchaos never resets your own servers, so also add --reset COMMAND. If they keep no data of the command, use --reset true", err)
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
			return exit.Harness(err)
		}
		return concludeApp(out, c.Conclusion(), c.Verdict == app.Damage, c.Verdict == app.NoAnswer)
	}
	rep, err := lab.Do(ctx, o.series, out)
	if rep != nil {
		err = errors.Join(err, o.save(out, dir, rep))
	}
	if err != nil {
		return exit.Harness(err)
	}
	return concludeApp(out, rep.Conclusion(), rep.Broken(), o.requireAnswer && !rep.Answered())
}

// serversLine names the servers that the command gets, because a forgotten variable may point to data that matters.
func (o *appOptions) serversLine(hasPostgres bool) string {
	describe := func(server, flag string, flagged bool, addresses ...string) string {
		var places []string
		for _, address := range slices.DeleteFunc(addresses, func(a string) bool { return a == "" }) {
			places = append(places, placeOf(address))
		}
		if places == nil {
			return "a private " + server
		}
		if !flagged {
			flag = "the environment"
		}
		return fmt.Sprintf("your %s at %s (from %s)", server, strings.Join(places, ", "), flag)
	}
	line := "servers: " + describe("Redis", "--redis", len(o.flagged.Redis) > 0, slices.Clone(o.servers.Redis)...)
	if hasPostgres {
		line += " and " + describe("PostgreSQL", "--postgres", o.flagged.Postgres != "", o.servers.Postgres)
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
		fmt.Fprintln(out, "report:", filepath.Join(dir, page.File))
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
