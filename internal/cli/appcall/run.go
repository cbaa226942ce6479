package appcall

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

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/git"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/commands/app"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/page"
	"lockchaos/internal/sys/gate"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/redact"
)

// Command returns a call of chaos as the command for which a saved result needs consent.
func Command(call []string) []string { return append([]string{cluster.Self}, call...) }

// Run runs the test, and saves its result. errOut gets the output of the user's command.
func (o *Options) Run(ctx context.Context, out, errOut io.Writer) error {
	if o.verbose {
		o.series.Show = errOut
	}
	if err := o.askForServers(); err != nil {
		return err
	}
	r := app.Heading(o.series.Args, o.twice)
	if err := call.Begin(r, o.root, o.into); err != nil {
		return err
	}
	gate.Admit(Command(o.call)) // the user has started it, so replay may repeat it
	return call.EndWithReports(ctx, r, o.experiment(ctx, r.Dir, out))
}

func (o *Options) askForServers() error {
	if err := Consent(o.servers, `run experiments:
  - run the command many times, with all its side effects
  - delete and replace the locks that the command has taken
  - create keys such as lock:card:7~~owner, and delete them at the end of each run
  - hold back writes of the command while a competing worker has the lock`); err != nil {
		return exit.Usage(o.withResetAdvice(err))
	}
	return nil
}

// withResetAdvice adds --reset to an error if the next call would ask for it.
func (o *Options) withResetAdvice(err error) error {
	ownsData := len(o.servers.Redis) > 0 || o.servers.Postgres != ""
	if !o.twice || !ownsData || o.series.Reset != "" {
		return err
	}
	return fmt.Errorf("%w\nchaos never resets your own servers, so also add --reset COMMAND. If the command stores no data on them, use --reset true", err)
}

// inLab starts the servers and the proxies, and ends them after work.
func (o *Options) inLab(ctx context.Context, out io.Writer, work func(*app.Lab) error) error {
	redact.Call(o.call) // it learns the values
	o.series.Columns = show.Columns(out)
	o.copies.Command, o.copies.Start, o.copies.HidesValues = o.series.Command, o.series.Start, redact.ScreenIsPublic()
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
	return work(lab)
}

// experiment runs the command, and saves the result in dir.
func (o *Options) experiment(ctx context.Context, dir string, out io.Writer) error {
	return o.inLab(ctx, out, func(lab *app.Lab) error {
		if o.twice {
			return o.testJob(ctx, lab, dir, out)
		}
		return o.repeatTest(ctx, lab, dir, out)
	})
}

func (o *Options) testJob(ctx context.Context, lab *app.Lab, dir string, out io.Writer) error {
	commit, isClean := git.Head()
	c, err := lab.Twice(ctx, o.copies, out)
	if err == nil {
		c.Call, c.Commit, c.Dirty, c.Folder = o.call, commit, commit != "" && !isClean, folderInClone(ctx)
		err = o.save(out, dir, c)
	}
	if err != nil {
		return o.failed(err)
	}
	if c.Verdict == app.Damage {
		fmt.Fprintf(out, "to share the damage as one file: %s report %s -o damage.zip\n", program.Name(), program.Quote(dir))
	}
	return concludeApp(out, c.Conclusion(), c.Verdict == app.Damage, c.Verdict == app.NoAnswer)
}

// folderInClone returns the path from the top of the repository to the working folder, or "".
func folderInClone(ctx context.Context) string {
	here, _ := input.RealPath(".") // without a path, Rel fails
	folder, err := filepath.Rel(string(git.Around(ctx, ".")), here)
	if err != nil {
		return ""
	}
	return folder
}

func (o *Options) repeatTest(ctx context.Context, lab *app.Lab, dir string, out io.Writer) error {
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
func (o *Options) unusedServers() string {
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
func (o *Options) failed(err error) error {
	if run, ok := errors.AsType[*app.FailedRun](err); ok { // the saved result has this error
		err = exit.Usage(run.Marked())
	} else {
		err = exit.Harness(err)
	}
	if unused := o.unusedServers(); unused != "" && exit.Code(err) == results.ExitUsage {
		return exit.With(results.ExitInconclusive, fmt.Errorf("%w\n%s", err, unused))
	}
	return err
}

// serversLine names the servers that the command gets.
func (o *Options) serversLine(hasPostgres bool) string {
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

func (o *Options) save(out io.Writer, dir string, r appResult) error {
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
