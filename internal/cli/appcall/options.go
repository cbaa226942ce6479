// Package appcall reads and runs a call of chaos app, whether it was typed, is an entry of a suite, or was saved.
package appcall

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/commands/app"
	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/nearest"
)

// Options are the flags of the command app.
type Options struct {
	servers                                   app.Servers
	series                                    app.Series
	copies                                    app.Twice
	only, faults                              []string
	twice, verbose, requireAnswer, saveRounds bool
	root, into                                string
	call                                      []string // the arguments of chaos that repeat the test
}

// AddFlags adds the flags, which write into o. Call Read after they are parsed.
func (o *Options) AddFlags(flags *pflag.FlagSet) {
	s := &o.series
	AddServers(flags, &o.servers)
	flags.BoolVar(&o.twice, "twice", false, "overlap two copies of a job or request, and compare the outcome")
	flags.StringVar(&o.copies.Serve, "serve", "", "with --twice: a shell `command` that starts your web server; if it and COMMAND contain {port}, each copy gets its own server")
	flags.StringVar(&o.copies.Check, "check", "", "with --twice: a shell `command` that checks the data; it either fails on wrong data, or prints values for chaos to compare")
	flags.IntVar(&o.copies.Stops, "stops", app.DefaultStops, "with --twice: the maximum number of steps at which each experiment disturbs the job")
	flags.StringSliceVar(&o.faults, "faults", namesOf(verdict.DefaultExperiments), "with --twice: the `experiments` to run: overlap (two copies at once), lost-reply (a write gets no reply) or kill (the job dies after a write, and runs again)")
	flags.BoolVar(&o.saveRounds, "save-rounds", false, "also save everything that chaos compared, in rounds.json; that file contains data of your application")
	flags.StringVar(&s.Setup, "setup", "", "a shell `command` that creates the test data once; chaos restores its private servers to that state before each run")
	flags.StringVar(&s.Reset, "reset", "", "a shell `command` that restores your own servers and files before each run")
	flags.StringArrayVar(&o.servers.Through, "through", nil, "put a proxy in front of another TCP service, given as `NAME=ADDRESS`; COMMAND gets the address of the proxy in the variables NAME, NAME_HOST and NAME_PORT")
	flags.BoolVar(&o.requireAnswer, "require-answer", true, "without --twice: exit with code 2 if the test is inconclusive; --require-answer=false gives 0")
	flags.StringArrayVar(&s.Env, "env", nil, "pass the address of a server to COMMAND in another variable, such as CACHE=redis or 'DB=postgresql://{postgres}/{pgdatabase}'; {pguser} and {pgpassword} give the login")
	flags.StringSliceVar(&o.only, "only", nil, "without --twice: run only these experiments: "+strings.Join(namesOf(app.Faults), ", "))
	flags.IntVar(&s.Quiet, "quiet", 3, "without --twice: how many baseline runs to make, without a fault")
	experiment.TimeVar(flags, &s.Stop, "timeout", 0, "the time limit for one run of COMMAND (default: 30s or more, depending on how long it takes without a fault)")
	flags.StringVar(&o.root, "results", "results/app", "the directory in which to save the reports")
	flags.BoolVarP(&o.verbose, "verbose", "v", false, "show the output of COMMAND")
	call.AddInto(flags, &o.into)
}

// decidesTest reports whether a saved call has a flag. The flags for output and for consent belong to one user.
func decidesTest(flag string) bool {
	return !slices.Contains([]string{"results", "verbose", "save-rounds", "any-user", call.IntoFlag, call.OwnFlag}, flag)
}

// Parse reads the arguments of a saved call. It refuses each flag that such a call cannot have.
func Parse(args []string) (*Options, error) {
	o, flags := new(Options), pflag.NewFlagSet("app", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	o.AddFlags(flags)
	if len(args) == 0 || args[0] != string(results.KindApp) {
		return nil, errors.New("it is no call of chaos app")
	}
	if err := flags.Parse(args[1:]); err != nil {
		return nil, err
	}
	if others := experiment.Arguments(flags, func(flag string) bool { return !decidesTest(flag) }); others != nil {
		return nil, fmt.Errorf("a saved call cannot have %q", others[0])
	}
	if flags.NArg() == 0 || !o.twice {
		return nil, errors.New("it lacks --twice or a command")
	}
	return o, o.Read(flags, flags.Args())
}

// Read checks the parsed flags. command is the user's own.
func (o *Options) Read(flags *pflag.FlagSet, command []string) (err error) {
	s := &o.series
	s.Args = command
	o.call = slices.Concat([]string{string(results.KindApp)}, experiment.Arguments(flags, decidesTest), []string{"--"}, command)
	switch {
	case s.Quiet < 1:
		return fmt.Errorf("--quiet %d: at least one run without a fault is needed, to find the locks", s.Quiet)
	case s.Stop < 0 || s.Stop == 0 && flags.Changed("timeout"):
		return input.BadValue("timeout", "%v: use a positive time", s.Stop)
	case o.copies.Stops < 1:
		return input.BadValue("stops", "%d: use a positive number", o.copies.Stops)
	case o.twice && (flags.Changed("only") || flags.Changed("quiet")):
		return errors.New("--only and --quiet are for the experiments on a test: leave them out with --twice")
	case o.copies.Serve != "" && strings.Contains(o.copies.Serve, "{port}") != strings.Contains(strings.Join(s.Args, " "), "{port}"):
		return input.BadFlag("serve", errors.New("write {port} both in --serve and in the command, or in neither"))
	}
	for _, name := range []string{"serve", "check", "stops", "faults"} {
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
			return input.BadValue("env", "%s: use NAME=redis, NAME=postgres, or NAME= and a text with %s", v, strings.Join(places, " or "))
		}
	}
	if s.Faults, err = chosen("only", o.only, app.Faults); err != nil {
		return err
	}
	o.copies.Faults, err = chosen("faults", o.faults, verdict.Experiments)
	return cmp.Or(err, o.servers.CheckThrough())
}

// Consent returns an error if a server is on another machine, unless the user has set
// --i-own-these-servers.
func Consent(servers app.Servers, what string) error {
	if far := servers.Remote(); len(far) > 0 && !servers.Owned {
		return exit.Usage(fmt.Errorf("these servers are not on this machine, and others may use them: %s. chaos would %s\nTo allow this, add --%s",
			strings.Join(far, ", "), what, call.OwnFlag))
	}
	return nil
}

// AddServers adds the flags for the servers of an application.
func AddServers(flags *pflag.FlagSet, servers *app.Servers) {
	flags.StringArrayVar(&servers.Redis, "redis", nil, "your own Redis, Sentinel or cluster node, as host:port or a URL; for Redlock, repeat the flag for each server")
	flags.StringVar(&servers.Postgres, "postgres", "", "your own PostgreSQL, as host:port or a URL")
	flags.StringArrayVar(&servers.Listen, "listen", nil, "the port or host:port on which chaos listens for your application's Redis connections; repeat the flag for several servers (default: a free port)")
	flags.StringVar(&servers.ListenPostgres, "listen-postgres", "", "like --listen, but for PostgreSQL connections")
	flags.StringArrayVar(&servers.Names.Locks, "lock", nil, "treat keys that match this `pattern` as locks, such as 'user:*'")
	flags.StringArrayVar(&servers.Names.Ignore, "ignore", nil, "do not treat keys that match this `pattern` as locks; app --twice also leaves matching keys, tables and columns out of its comparison")
	flags.BoolVar(&servers.AnyUser, "any-user", false, "let all users of this machine use the proxies; they may reach your server with your password")
	flags.BoolVar(&servers.Owned, call.OwnFlag, false, "allow chaos to use servers that are not on this machine")
}

func namesOf[T ~string](experiments []T) []string {
	return lists.Map(experiments, func(e T) string { return string(e) })
}

// chosen returns the experiments that a flag names, or all if it names none.
func chosen[T ~string](flag string, names []string, all []T) (some []T, err error) {
	if len(names) == 0 {
		return all, nil
	}
	for _, name := range names {
		if !slices.Contains(all, T(name)) {
			return nil, input.BadFlag(flag, fmt.Errorf("unknown experiment %q%s", name, nearest.Instead(name, namesOf(all))))
		}
		some = append(some, T(name))
	}
	return some, nil
}
