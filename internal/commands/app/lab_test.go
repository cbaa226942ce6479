package app

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"
	pool "github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"lockchaos/internal/cluster/local"
	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// The test binary is also the application under test.
func TestMain(m *testing.M) {
	if words := strings.Fields(os.Getenv("JOB")); len(words) > 0 {
		if err := runJob(context.Background(), words, os.Args[1:]); err != nil {
			log.Fatal(err)
		}
		return
	}
	if words := strings.Fields(os.Getenv("RETRY_JOB")); len(words) > 0 {
		if err := runRetryJob(context.Background(), words); err != nil {
			log.Fatal(err)
		}
		return
	}
	if habits := os.Getenv("APP_HABITS"); habits != "" {
		log.SetFlags(0)
		lease, err := time.ParseDuration(os.Getenv("APP_LEASE"))
		if err != nil {
			log.Fatal(err)
		}
		if err := (application{strings.Fields(habits), lease}).test(context.Background()); err != nil {
			log.Fatal("FAIL: ", err)
		}
		return
	}
	logging.Disable() // go-redis reports each server that a test has stopped
	code := m.Run()
	if shared, err := machine(); err == nil {
		shared.Close()
	}
	os.Exit(code)
}

// machine is shared, so that PostgreSQL is initialised only once.
var machine = sync.OnceValues(func() (*local.Machine, error) { return local.Open(context.Background()) })

// application increments a counter in PostgreSQL, under a lock in Redis. Each habit changes one
// detail, such as how it releases the lock.
type application struct {
	habits []string
	lease  time.Duration
}

// applicationSeries returns the runs of an application. Its lease is short only if a fault waits for its end.
func applicationSeries(habits string, faults ...Fault) Series {
	lease := time.Minute
	if slices.ContainsFunc(faults, func(f Fault) bool { return f == LostAnswer || f == SlowAcquire || f == LostRelease }) {
		lease = min(stalltest.Lease(700*time.Millisecond), longestLease)
	}
	env := []string{"APP_HABITS=" + habits, "APP_LEASE=" + lease.String(), "NODES=redis"}
	return Series{Command: Command{Args: os.Args[:1], Env: env, Stop: stalltest.Patience}, Quiet: 1, Faults: faults}
}

func (a application) does(habit string) bool {
	for _, h := range a.habits {
		if h == habit {
			return true
		}
	}
	return false
}

const release = `if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0`

const acquireAgain = `local owner = redis.call("get", KEYS[1])
if owner and owner ~= ARGV[1] then return 0 end
redis.call("set", KEYS[1], ARGV[1], "px", ARGV[2])
return 1`

// test lets two workers count, and compares the counter with the number of their increments.
func (a application) test(ctx context.Context) error {
	if a.does("file") {
		return a.countInFile(ctx)
	}
	db, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer db.Close(ctx)
	if _, err := db.Exec(ctx, "drop table if exists counter; create table counter (id int, n int, token int default 0); insert into counter values (7, 0); drop table if exists log; create table log (id int, n int); insert into log values (8, 0)"); err != nil {
		return err
	}
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil {
		return err
	}
	data := redis.NewClient(options)
	if err := data.Set(ctx, "counter:7", 0, 0).Err(); err != nil {
		return err
	}
	if a.does("jobs") {
		return a.runJobs(ctx, db)
	}
	workers, stage := 2, newTurns()
	if a.does("alone") {
		workers = 1
		stage[1].leave()
	}
	var all sync.WaitGroup
	counted := make([]int, workers)
	errs := make([]error, workers)
	for i := range workers {
		all.Go(func() {
			defer stage[i].leave()
			counted[i], errs[i] = a.work(ctx, fmt.Sprintf("worker-%d-%d", i, os.Getpid()), stage[i])
		})
	}
	all.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	var n, want int
	if err := db.QueryRow(ctx, "select n from counter").Scan(&n); err != nil {
		return err
	}
	if a.does("in-redis") {
		if n, err = data.Get(ctx, "counter:7").Int(); err != nil {
			return err
		}
	}
	for _, c := range counted {
		want += c
	}
	if n != want && !a.does("blind") {
		return fmt.Errorf("counted %d times, but the counter is %d", want, n)
	}
	return nil
}

// runJobs runs one job after the other, each under its own lock.
func (a application) runJobs(ctx context.Context, db *pgx.Conn) error {
	locks := redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS_ADDR"), MaxRetries: -1})
	for id := 1; id <= 4; id++ {
		key := fmt.Sprint("lock:job:", id)
		if locks.SetNX(ctx, key, "worker", time.Minute).Err() != nil && !a.does("fail-open") {
			continue
		}
		if id != 3 || !a.does("skip") { // Redis goes down at the third job
			if _, err := db.Exec(ctx, "insert into log (id) values ($1)", id); err != nil {
				return err
			}
		}
		locks.Eval(ctx, release, []string{key}, "worker")
	}
	return nil
}

// countInFile lets two workers count in a file. No proxy sees these writes.
func (a application) countInFile(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "counter")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		return err
	}
	// A holder writes only after its rival has read the file too, has been refused, or has left.
	meet, left := make(chan struct{}), make(chan struct{})
	leave := sync.OnceFunc(func() { close(left) })
	err = concurrent.Each([]string{"worker-ann", "worker-bob"}, func(owner string) error {
		defer leave()
		locks := redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS_ADDR"), ReadTimeout: time.Minute})
		for range 5 {
			for !locks.SetNX(ctx, "lock:file", owner, time.Minute).Val() {
				select {
				case <-meet:
				case <-time.After(10 * time.Millisecond):
				}
			}
			b, err := os.ReadFile(file)
			if err != nil {
				return err
			}
			select {
			case meet <- struct{}{}:
			case <-meet:
			case <-left:
			}
			if err := os.WriteFile(file, append(b, '+'), 0o600); err != nil {
				return err
			}
			locks.Eval(ctx, release, []string{"lock:file"}, owner)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if b, err := os.ReadFile(file); err != nil || len(b) != 10 {
		return fmt.Errorf("counted 10 times, but the counter is %d (%v)", len(b), err)
	}
	return nil
}

// redlock does the same work under a lock on several servers.
func (a application) redlock(ctx context.Context, turn *turns) (counted int, err error) {
	var pools []pool.Pool
	for addr := range strings.SplitSeq(os.Getenv("NODES"), ",") {
		pools = append(pools, goredis.NewPool(redis.NewClient(&redis.Options{Addr: addr, MaxRetries: -1, ReadTimeout: time.Minute})))
	}
	db, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return 0, err
	}
	defer db.Close(ctx)
	locks := redsync.New(pools...)
	for range rounds {
		m := locks.NewMutex("lock:counter:7", redsync.WithExpiry(a.lease), redsync.WithTimeoutFactor(1))
		turn.acquire(func() bool { return m.TryLockContext(ctx) == nil })
		done, err := a.count(ctx, db, func() { _, _ = m.UnlockContext(ctx) })
		if err != nil {
			return counted, err
		}
		if done {
			counted++
		}
	}
	return counted, nil
}

func (a application) work(ctx context.Context, name string, turn *turns) (counted int, err error) {
	if a.does("redlock") {
		return a.redlock(ctx, turn)
	}
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil {
		return 0, err
	}
	options.MaxRetries, options.ReadTimeout = -1, time.Minute
	locks := redis.NewClient(options)
	db, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return 0, err
	}
	defer db.Close(ctx)
	key := "lock:counter:7"
	if a.does("hash") {
		key = "lock:counter:8f14e45fceea167a5a36dedd4bea2543"
	}
	for round := range rounds {
		if a.does("neighbours") { // keys that are not locks
			locks.SetNX(ctx, "rate:7", 0, time.Minute)
			locks.IncrBy(ctx, "rate:7", 1)
			if locks.Get(ctx, "cache:7").Err() != nil {
				locks.SetNX(ctx, "cache:7", `{"n": 1}`, time.Minute)
			}
			locks.SetNX(ctx, fmt.Sprint("seen:", name, round), 1, time.Minute)
		}
		owner := fmt.Sprintf("%s-%d", name, round)
		if a.does("constant") {
			owner = "locked"
		}
		turn.acquire(func() bool {
			if a.does("again") { // like redislock, which repeats a command that got no reply
				got, _ := locks.Eval(ctx, acquireAgain, []string{key}, owner, a.lease.Milliseconds()).Bool()
				return got
			}
			got, err := locks.SetNX(ctx, key, owner, a.lease).Result()
			return got || err != nil && a.does("fail-open")
		})
		lost := false
		unlock := func() {
			if a.does("delete") {
				locks.Del(ctx, key)
			} else {
				lost = locks.Eval(ctx, release, []string{key}, owner).Val() == int64(0)
			}
		}
		if a.does("in-redis") {
			err := a.countInRedis(ctx, locks)
			unlock()
			if err != nil {
				return counted, err
			}
			counted++
			continue
		}
		done, err := a.count(ctx, db, unlock)
		if a.does("neighbours") {
			locks.Del(ctx, "cache:7")
		}
		if lost && a.does("raise") { // like redis-py
			err = errors.New("cannot release a lock that is no longer owned")
		}
		if err == nil && a.does("log") {
			err = a.log(ctx, locks, db, owner)
		}
		if err != nil {
			return counted, err
		}
		if done {
			counted++
		}
	}
	return counted, nil
}

// log increments another counter under a second lock. The increment is atomic, so it does not need
// the lock.
func (a application) log(ctx context.Context, locks *redis.Client, db *pgx.Conn, owner string) error {
	for !locks.SetNX(ctx, "lock:log:8", owner, a.lease).Val() {
		time.Sleep(10 * time.Millisecond)
	}
	_, err := db.Exec(ctx, "update log set n = n + 1 where id = $1", 8)
	locks.Eval(ctx, release, []string{"lock:log:8"}, owner)
	return err
}

// countInRedis adds one to a counter in Redis.
func (a application) countInRedis(ctx context.Context, data *redis.Client) error {
	const key = "counter:7"
	if !a.does("watch") {
		n, err := data.Get(ctx, key).Int()
		if err != nil {
			return err
		}
		return data.Set(ctx, key, n+1, 0).Err()
	}
	for {
		err := data.Watch(ctx, func(tx *redis.Tx) error {
			n, err := tx.Get(ctx, key).Int()
			if err != nil {
				return err
			}
			_, err = tx.TxPipelined(ctx, func(p redis.Pipeliner) error { p.Set(ctx, key, n+1, 0); return nil })
			return err
		}, key)
		if !errors.Is(err, redis.TxFailedErr) {
			return err
		}
	}
}

// committing keeps the next holder from reading between an early release and its COMMIT. Otherwise a slow
// COMMIT would lose an update in a run without faults.
var committing sync.RWMutex

// count adds one to the counter.
func (a application) count(ctx context.Context, db *pgx.Conn, unlock func()) (bool, error) {
	var token int
	if a.does("token") {
		if err := db.QueryRow(ctx, "update counter set token = token + 1 where id = $1 returning token", 7).Scan(&token); err != nil {
			return false, err
		}
	}
	tx, err := db.Begin(ctx)
	if err != nil {
		return false, err
	}
	defer tx.Rollback(ctx)
	var n int
	read := "select n from counter where id = $1"
	if a.does("row-lock") {
		read += " for update"
	}
	committing.RLock()
	err = tx.QueryRow(ctx, read, 7).Scan(&n)
	committing.RUnlock()
	if err != nil {
		return false, err
	}
	change, args := "update counter set n = $1 where id = $2", []any{n + 1, 7}
	switch {
	case a.does("fence"):
		change, args = "update counter set n = $1 where id = $2 and n = $3", append(args, n)
	case a.does("token"):
		change, args = change+" and token = $3", append(args, token)
	case a.does("atomic"):
		change, args = "update counter set n = n + 1 where id = $1", args[1:]
	}
	changed, err := tx.Exec(ctx, change, args...)
	if err != nil {
		return false, err
	}
	if a.does("ignore") { // ignore that the write changed nothing
		if _, err := tx.Exec(ctx, "update log set n = n + 1"); err != nil {
			return false, err
		}
	}
	if a.does("early") {
		committing.Lock()
		defer committing.Unlock()
		unlock()
	}
	err = tx.Commit(ctx)
	if !a.does("early") {
		unlock()
	}
	return changed.RowsAffected() == 1 || a.does("ignore"), err
}

// If a test fails, only the lock that the data needs is blamed.
func TestSeveralLocks(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis)
	m, err := machine()
	if err != nil {
		t.Fatal(err)
	}
	lab, err := Open(t.Context(), m, Servers{})
	if err != nil {
		t.Fatal(err)
	}
	defer lab.Close()
	s := applicationSeries("log", NoLock)
	var out bytes.Buffer
	r, err := lab.Do(t.Context(), s, &out)
	if err != nil {
		t.Fatal(err)
	}
	if a := r.Trials[0].Answers; len(a) != 2 || a[0].Verdict != Needed || a[1].Verdict != Untested || a[0].Refused+a[1].Refused > 0 { // a refused try is no refused write
		t.Error(out.String())
	}
}

// A command that exceeds its time limit can clean up before it is killed, as a Docker client does.
// Each server can listen at its own address, which the command gets in its environment.
func TestSlowCommand(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	m, err := machine()
	if err != nil {
		t.Fatal(err)
	}
	lab, err := Open(t.Context(), m, Servers{Listen: []string{"127.0.0.2:0"}, ListenPostgres: "127.0.0.3:0"})
	if err != nil {
		t.Fatal(err)
	}
	defer lab.Close()
	script := `trap "echo tidy; exit" TERM; echo $REDIS_HOST $PGHOST; while :; do sleep 0.1; done`
	r, err := lab.Run(t.Context(), Command{Args: []string{"sh", "-c", script}, Stop: stalltest.Lease(2 * time.Second)}, Quiet, nil)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(r.Output, "127.0.0.2 127.0.0.3\n") || !strings.HasSuffix(r.Output, "\ntidy\n") {
		t.Errorf("output %q", r.Output)
	}
}

// With sslmode=prefer, which is also the default for PGHOST, the server may be without TLS.
func TestPreferTLS(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	m, err := machine()
	if err != nil {
		t.Fatal(err)
	}
	first, err := Open(t.Context(), m, Servers{})
	if err != nil {
		t.Fatal(err)
	}
	defer first.Close()
	address := first.database.url
	address.RawQuery = "sslmode=prefer"
	second, err := Open(t.Context(), m, Servers{Postgres: address.String()})
	if err != nil {
		t.Fatal(err)
	}
	defer second.Close()
	conn, err := pgx.Connect(t.Context(), second.database.local())
	if err != nil {
		t.Fatal(err)
	}
	if err := conn.Close(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestVerdicts(t *testing.T) {
	testtier.In(t, testtier.Long)
	testtier.Needs(t, testtier.Redis)
	m, err := machine()
	if err != nil {
		t.Fatal(err)
	}
	t.Run("all", func(t *testing.T) {
		for _, c := range []struct {
			habits string
			want   map[Fault]Verdict
			says   string
		}{
			{"unfenced", map[Fault]Verdict{NoLock: Needed, Expire: NotFenced, LostAnswer: Harmless, Steal: Harmless, SlowAcquire: NotFenced, LostRelease: Harmless, RedisDown: Harmless}, "12 holds"},
			{"fence", map[Fault]Verdict{NoLock: Fenced, Expire: Fenced, SlowAcquire: Fenced}, ""},
			{"fence ignore", map[Fault]Verdict{NoLock: Needed, Expire: NotFenced}, "after a write that changed nothing: update log"},
			{"atomic", map[Fault]Verdict{NoLock: Untested, Expire: Untested}, "not needed for correctness"},
			{"row-lock", map[Fault]Verdict{NoLock: Fenced, Expire: Fenced}, "the database made the competing worker wait"},
			{"in-redis", map[Fault]Verdict{NoLock: Needed, Expire: NotFenced}, "protects SET counter:*"},
			{"in-redis watch", map[Fault]Verdict{NoLock: Fenced, Expire: Fenced}, ""},
			{"blind", map[Fault]Verdict{NoLock: Untested, Expire: Untested}, ""},
			{"atomic raise", map[Fault]Verdict{Expire: Untested}, "does not come from two owners"},
			{"neighbours", map[Fault]Verdict{NoLock: Needed}, ""},
			{"alone", map[Fault]Verdict{NoLock: NoAnswer, Expire: NoAnswer}, "two clients never wanted this lock at the same time"},
			{"again", map[Fault]Verdict{LostAnswer: Harmless, Expire: NotFenced}, ""},
			{"delete", map[Fault]Verdict{NoLock: Needed, Steal: NotFenced}, "did not compare the owner"},
			{"fail-open", map[Fault]Verdict{LostAnswer: NotFenced, RedisDown: NotFenced}, "without the lock"},
			{"jobs fail-open", map[Fault]Verdict{RedisDown: Untested}, "goes on without the lock"},
			{"jobs fail-open skip", map[Fault]Verdict{RedisDown: Untested}, "goes on without the lock"},
			{"jobs", map[Fault]Verdict{RedisDown: Harmless}, ""},
			{"hash", map[Fault]Verdict{Expire: NotFenced}, ""},
			{"hash fence", map[Fault]Verdict{NoLock: Fenced}, ""},
			{"token", map[Fault]Verdict{Expire: Untested}, "fencing token"},
			{"early", map[Fault]Verdict{Expire: NotFenced}, "committed after the lock was released"},
			{"file", map[Fault]Verdict{Expire: NotFenced}, "such as calls and files"},
			{"redlock", map[Fault]Verdict{NoLock: Needed, Expire: NotFenced, LostAnswer: Harmless, Steal: Harmless, SlowAcquire: Harmless, LostRelease: Harmless, RedisDown: Harmless}, ""},
			{"redlock fence", map[Fault]Verdict{NoLock: Fenced, Expire: Fenced}, ""},
			{"constant", map[Fault]Verdict{NoLock: Needed, Expire: NotFenced}, "only because work was done twice"},
		} {
			t.Run(c.habits, func(t *testing.T) {
				t.Parallel()
				var servers Servers
				if strings.Contains(c.habits, "redlock") {
					servers.Listen = slices.Repeat([]string{"0"}, 5)
				}
				lab, err := Open(t.Context(), m, servers)
				if err != nil {
					t.Fatal(err)
				}
				defer lab.Close()
				faults := slices.DeleteFunc(slices.Clone(Faults), func(f Fault) bool { return c.want[f] == "" })
				var out bytes.Buffer
				r, err := lab.Do(t.Context(), applicationSeries(c.habits, faults...), &out)
				if err != nil {
					t.Fatal(err)
				}
				for _, o := range r.Trials {
					if len(o.Answers) != 1 || o.Answers[0].Verdict != c.want[o.Fault] {
						t.Errorf("%s: want %s", o.Fault, c.want[o.Fault])
					}
				}
				bad := slices.Contains([]string{"delete", "early", "constant"}, c.habits)
				if p := r.Locks[0].Use.Problems(); len(p) > 0 != bad {
					t.Errorf("problems without any fault: %q", p)
				}
				if !strings.Contains(out.String(), c.says) {
					t.Errorf("it does not say %q", c.says)
				}
				if t.Failed() {
					t.Log(out.String())
				}
			})
		}
	})
}
