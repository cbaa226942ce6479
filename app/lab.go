// Package app tests whether an application needs its locks, and whether it survives their loss. It
// runs the application's own tests while it disturbs the locks.
//
// The application runs unchanged, but reaches Redis and PostgreSQL through proxies of this package.
// From the commands that pass, the package finds the locks and the writes that they protect.
//
// A quiet run is a run without a fault. A rival is another client that wants the lock of a holder.
// A write is stale if a rival wrote after the client sent the write, but before the server got it.
package app

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"

	"lockchaos/app/postgres"
	"lockchaos/cluster/local"
	"lockchaos/cluster/local/process"
	"lockchaos/report/clean"
)

// Lab has the servers and the proxies for the runs of an application.
type Lab struct {
	machine  *local.Machine
	private  *local.Cluster // nil if all servers belong to the user
	redis    []*redisFront
	postgres *postgres.Proxy
	database *forwarder
	commands commands
	// PostgresError says why there is no private PostgreSQL.
	PostgresError error
	trial         atomic.Pointer[Trial]
}

// Open starts a private server for each missing address, and a proxy for each server.
func Open(ctx context.Context, m *local.Machine, s Servers) (*Lab, error) {
	lab := &Lab{machine: m}
	lab.trial.Store(newTrial("", nil, 1, nil))
	if err := lab.open(ctx, s); err != nil {
		lab.Close()
		return nil, err
	}
	return lab, nil
}

func (lab *Lab) open(ctx context.Context, s Servers) (err error) {
	if lab.machine != nil {
		if s.Postgres == "" {
			lab.PostgresError = lab.machine.PreparePostgres(ctx)
		}
		if lab.private, err = s.startPrivate(ctx, lab.machine, lab.PostgresError == nil); err != nil {
			return err
		}
	}
	if err := lab.openRedis(ctx, s); err != nil {
		return err
	}
	if s.Postgres == "" && lab.private != nil && lab.PostgresError == nil {
		if s.Postgres, err = lab.createDatabase(ctx); err != nil {
			return err
		}
	}
	if s.Postgres != "" {
		lab.database, lab.postgres, err = openPostgres(s.Postgres, s.ListenPostgres, func(net.Addr) postgres.Session {
			return &sqlConn{Trial: lab.trial.Load()}
		})
		if err != nil {
			return err
		}
	}
	return lab.watch(ctx)
}

// createDatabase creates a database on the private server, and returns its URL.
func (lab *Lab) createDatabase(ctx context.Context) (string, error) {
	addr, err := lab.private.NodeAddr("postgres")
	if err != nil {
		return "", err
	}
	url := func(name string) string {
		return fmt.Sprintf("postgres://postgres:%s@%s/%s?sslmode=disable", lab.private.Password(), addr, name)
	}
	conn, err := pgx.Connect(ctx, url("template1"))
	if err != nil {
		return "", err
	}
	defer conn.Close(ctx)
	_, err = conn.Exec(ctx, "CREATE DATABASE app")
	return url("app"), err
}

// Close stops everything that Open has started.
func (lab *Lab) Close() {
	if lab.postgres != nil {
		_ = lab.postgres.Close()
	}
	for _, f := range lab.redis {
		f.close()
	}
	if lab.private != nil {
		_ = lab.private.Close()
	}
}

// quorum returns the number of servers on which an owner must have its key. It assumes that three or
// more servers form a Redlock.
func (lab *Lab) quorum() int {
	if n := len(lab.redis); n >= 3 {
		return n/2 + 1
	}
	return 1
}

// environment returns the environment of the command. Variables such as REDIS_URL contain the
// addresses of the servers. more is Command.Env.
func (lab *Lab) environment(more []string) []string {
	addrs := make([]string, len(lab.redis))
	for i, f := range lab.redis {
		addrs[i] = f.addr
	}
	redis, database := strings.Join(addrs, ","), ""
	host, port, _ := net.SplitHostPort(addrs[0])
	env := append(os.Environ(), "REDIS_URL="+lab.redis[0].local(), "REDIS_ADDR="+addrs[0], "REDIS_HOST="+host, "REDIS_PORT="+port)
	if os.Getenv("COLUMNS") == "" {
		env = append(env, "COLUMNS=200") // otherwise pytest shortens the reason of a failure
	}
	if db := lab.database; db != nil {
		database = db.addr
		host, port, _ := net.SplitHostPort(database)
		password, _ := db.url.User.Password()
		env = append(env, "PGHOST="+host, "PGPORT="+port, "PGSSLMODE=disable")
		if isPostgres(os.Getenv("DATABASE_URL")) {
			env = append(env, "DATABASE_URL="+db.local())
		}
		for name, value := range map[string]string{
			"PGUSER": db.url.User.Username(), "PGPASSWORD": password, "PGDATABASE": strings.TrimPrefix(db.url.Path, "/"),
		} {
			if value != "" {
				env = append(env, name+"="+value)
			}
		}
	}
	for _, v := range more {
		name, value, _ := strings.Cut(v, "=")
		switch value {
		case "redis":
			value = redis
		case "postgres":
			value = database
		}
		env = append(env, name+"="+strings.NewReplacer("{redis}", redis, "{postgres}", database).Replace(value))
	}
	return env
}

// Command is the application's own test.
type Command struct {
	Args []string
	Env  []string // NAME=redis, NAME=postgres, or a text with {redis} or {postgres}
	Show io.Writer
	// Stop is the time limit for one run. If it is 0, Do derives it from the duration of the quiet
	// runs.
	Stop time.Duration
}

// Result is one run of the command.
type Result struct {
	*Trial
	Failed bool
	Output string
	Took   time.Duration

	exit    string        // such as "exit status 1"
	stopped time.Duration // the time limit, if it stopped the run; otherwise 0
}

// longestQuiet is the time limit for a quiet run.
const longestQuiet = 10 * time.Minute

// Run runs the command once.
func (lab *Lab) Run(ctx context.Context, c Command, fault Fault, known *Knowledge) (*Result, error) {
	if c.Stop == 0 {
		c.Stop = longestQuiet
	}
	ctx, cancel := context.WithTimeout(ctx, c.Stop)
	defer cancel()
	trial := newTrial(fault, lab.commands, lab.quorum(), known)
	trial.ctx = ctx
	stop := c.Stop
	trial.limitTTL = func(node int, h *Hold) {
		lab.inDatabase(ctx, node, h, func(c *redis.Conn) { c.Expire(ctx, h.copy, stop) })
	}
	lab.trial.Store(trial)
	cmd := exec.Command(c.Args[0], c.Args[1:]...)
	cmd.Env = lab.environment(c.Env)
	var out bytes.Buffer
	cmd.Stdout = &out
	if c.Show != nil {
		cmd.Stdout = io.MultiWriter(&out, c.Show)
	}
	cmd.Stderr = cmd.Stdout
	start := time.Now()
	p, err := lab.machine.Start("the command", cmd)
	if err != nil {
		if len(c.Args) == 1 && strings.Contains(c.Args[0], " ") {
			return nil, settingError("%w: write the command without quotes", err)
		}
		return nil, settingError("%w", err)
	}
	trial.command.Store(int64(p.Pid))
	release, err := startWatchdog(p)
	if err != nil {
		p.Kill()
		return nil, err
	}
	defer release()
	select {
	case <-p.Done:
	case <-ctx.Done():
		if err := p.Stop(5 * time.Second); err != nil {
			return nil, err
		}
	}
	lab.cleanUp(trial)
	if cause := context.Cause(ctx); cause != nil && !errors.Is(cause, context.DeadlineExceeded) {
		return nil, cause
	}
	r := &Result{Trial: trial, Output: out.String(), Took: time.Since(start)}
	r.Failed, r.exit = !cmd.ProcessState.Success(), cmd.ProcessState.String()
	if ctx.Err() != nil {
		r.stopped = c.Stop
	}
	return r, nil
}

// startWatchdog starts a process that kills the command and all its children if this program is
// killed. release ends the watchdog.
func startWatchdog(p *process.Process) (release func(), err error) {
	cmd := exec.Command("/bin/sh", "-c", `read over || kill -KILL "-$1"`, "sh", strconv.Itoa(p.Pid))
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so Ctrl-C does not end the watchdog
	pipe, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	return func() {
		_, _ = io.WriteString(pipe, "over\n") // the watchdog may have been killed
		_ = cmd.Wait()
	}, cmd.Start()
}

// cleanUp deletes the locks that the command has left behind. Otherwise the next run would wait for
// them.
func (lab *Lab) cleanUp(t *Trial) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, l := range t.locks {
		for _, h := range l.open {
			if h.To.IsZero() {
				h.To = time.Now()
			}
			for _, node := range h.nodes {
				lab.inDatabase(ctx, node, h, func(c *redis.Conn) { c.Del(ctx, h.copy) }) // the key may have expired
			}
		}
	}
}

// inDatabase calls do with a connection that uses the database of a hold's key.
func (lab *Lab) inDatabase(ctx context.Context, node int, h *Hold, do func(*redis.Conn)) {
	c := lab.redis[node].client.Conn()
	defer c.Close()
	own, _, _ := strings.Cut(h.copy, "~~")
	number := 0
	_, _ = fmt.Sscanf(strings.TrimSuffix(h.Key, own), "db%d:", &number) // a name without a number belongs to database 0
	if c.Select(ctx, number).Err() == nil {
		do(c)
	}
}

// Series is a series of runs: some without a fault, then one for each experiment.
type Series struct {
	Command
	Quiet  int
	Faults []Fault
}

// settingError returns an error that the user must correct.
func settingError(format string, args ...any) error {
	return &process.SettingError{Err: fmt.Errorf(format, args...)}
}

// Do makes all runs, and prints each result at once. After an error, it returns the results so far,
// or nil if there are none.
func (lab *Lab) Do(ctx context.Context, s Series, out io.Writer) (*Report, error) {
	rep := &Report{Command: s.Args, Quiet: s.Quiet}
	var trials []*Trial
	var longest time.Duration
	for range s.Quiet {
		r, err := lab.Run(ctx, s.Command, Quiet, nil)
		if err != nil {
			return nil, err
		}
		if r.Failed {
			return nil, settingError("the command fails without any fault: %s\n%s", shorten(r.Failure()), lastLines(r.Output))
		}
		trials = append(trials, r.Trial)
		longest = max(longest, r.Took)
	}
	if s.Stop == 0 {
		s.Stop = 30*time.Second + 5*longest
	}
	known := learn(trials)
	rep.Locks = known.List()
	if len(rep.Locks) == 0 {
		return nil, settingError("%s", lab.missing(trials))
	}
	fmt.Fprintf(out, "%-13s %s passed\n", "quiet", count(s.Quiet, "run", "runs"))
	for _, l := range rep.Locks {
		l.Write(out)
	}
	for _, fault := range s.Faults {
		o, err := lab.experiment(ctx, s.Command, fault, known)
		if err != nil {
			return rep, err
		}
		for i := range o.Answers {
			o.Answers[i].useNoLockResult(known.fenced[o.Answers[i].Lock])
		}
		o.Write(out)
		rep.Trials = append(rep.Trials, *o)
	}
	return rep, nil
}

// experiment runs the command with a fault on all its locks. A failure can have three reasons:
// wrong data, an error about the lost lock, or something else. To find the reason, experiment
// repeats the run for each suspected lock, with the fault on only that lock. It also makes a run
// without any lock, in which no lock command reports an error.
func (lab *Lab) experiment(ctx context.Context, c Command, fault Fault, known *Knowledge) (*Outcome, error) {
	r, err := lab.Run(ctx, c, fault, known)
	if err != nil {
		return nil, err
	}
	o := &Outcome{Fault: fault, Failed: r.Failed, Took: r.Took, Answers: Judge(r)}
	if fault == NoLock {
		known.noteNoLockRun(r.Failed, o.Answers)
	}
	if !r.Failed {
		return o, nil
	}
	o.Failure, o.output = r.Failure(), r.Output
	var suspects []*Answer
	for i := range o.Answers {
		if a := &o.Answers[i]; a.Accepted > 0 || a.Verdict == NotFenced && a.Destroyed == 0 {
			suspects = append(suspects, a)
		}
	}
	for _, a := range suspects {
		again, err := lab.Run(ctx, c, fault, known.only(a.Lock))
		if err != nil {
			return nil, err
		}
		second := Judge(again)[0]
		if fault == NoLock {
			known.noteNoLockRun(again.Failed, []Answer{second})
		}
		switch {
		case len(suspects) > 1:
			*a = second
		case !again.Failed:
			a.Verdict, a.Advice = NoAnswer, "A second run passed. So the test may have failed for another reason."
		}
	}
	if fault == NoLock {
		return o, nil
	}
	if known.passedWithout == nil {
		r, err := lab.Run(ctx, c, NoLock, known)
		if err != nil {
			return nil, err
		}
		known.noteNoLockRun(r.Failed, Judge(r))
	}
	for i := range o.Answers {
		if a := &o.Answers[i]; known.passedWithout[a.Lock] {
			a.excuseFailure()
		}
	}
	return o, nil
}

// missing explains why no lock was found.
func (lab *Lab) missing(trials []*Trial) string {
	seen := 0
	for _, t := range trials {
		seen += int(t.seen.Load())
	}
	if seen == 0 {
		return "the command sent nothing to Redis through chaos. It may have the address in its code or settings: " +
			"give the variable of the address with --env NAME=redis, or its port with --listen"
	}
	return fmt.Sprintf("no lock was found in the %s that the command sent to Redis. A lock is a key that a client sets "+
		"only if it does not exist, and deletes later", count(seen, "command", "commands"))
}

func lastLines(output string) string {
	const most = 20
	lines := strings.Split(strings.TrimSpace(output), "\n")
	return clean.Text(strings.Join(lines[max(0, len(lines)-most):], "\n"))
}
