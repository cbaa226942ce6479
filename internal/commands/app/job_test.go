package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/repo"
)

// job is one piece of work under a lock. The variable JOB has its resource and its way to write.
type job struct {
	resource, way string
	locks         redis.UniversalClient
	answer        io.Writer
	token         int64
}

// runJob does the work once, or for each request if it gets a port.
func runJob(ctx context.Context, words, args []string) error {
	j := job{words[0], words[1], nil, os.Stdout, 0}
	switch addr := os.Getenv("REDIS_ADDR"); os.Getenv("TOPOLOGY") {
	case sentinelMode:
		j.locks = redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "main", SentinelAddrs: []string{addr}, ReadTimeout: time.Minute})
	case clusterMode:
		j.locks = redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{addr}, ReadTimeout: time.Minute})
	default:
		j.locks = redis.NewClient(&redis.Options{Addr: addr, ReadTimeout: time.Minute})
	}
	j.locks.AddHook(jobNames)
	if len(args) == 0 {
		return j.run(ctx)
	}
	return http.ListenAndServe("127.0.0.1:"+args[0], http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		request := j
		request.answer = w
		fmt.Fprintln(w, "result:", request.run(ctx))
	}))
}

var errStartAgain = errors.New("the database has refused the job")

func (j job) run(ctx context.Context) error {
	owner, lease, options := fmt.Sprintf("owner-%x", rand.Uint64()), time.Minute, os.Getenv("JOB")
	if strings.Contains(options, "slow") && j.way != "setup" { // like a JVM, so that rounds run side by side
		time.Sleep(slowRound / 2)
		fmt.Fprintln(os.Stderr, "database at", os.Getenv("PGPORT"))
	}
	if strings.Contains(options, "outer") { // a second lock, which is hard to recognise
		if strings.Contains(options, "outer-nx") && !j.locks.SetNX(ctx, "running", 1, 5*time.Hour).Val() ||
			strings.Contains(options, "outer-set") && (j.locks.Exists(ctx, "running").Val() == 1 || j.locks.Set(ctx, "running", 1, time.Minute).Err() != nil) {
			return nil
		}
		defer j.locks.Del(ctx, "running")
	}
	if strings.Contains(options, "tallied") { // it logs its start before it asks for any lock
		j.locks.RPush(ctx, "starts", "started")
	}
	if j.way == "timed" {
		lease = 4 * time.Second
	}
	if strings.Contains(options, "endless") {
		lease = 0
	}
	if strings.Contains(options, "bare") { // no lock in Redis
		return j.postgres(ctx)
	}
	acquire := func() (bool, error) { return j.locks.SetNX(ctx, "lock:user:7", owner, lease).Result() }
	if strings.Contains(options, "minted") { // the token comes with the grant
		acquire = func() (got bool, err error) {
			const mint = "return redis.call('set', KEYS[1], ARGV[1], 'nx', 'px', 60000) and redis.call('incr', KEYS[2]) or 0"
			j.token, err = j.locks.Eval(ctx, mint, []string{"lock:user:7", "fence:7"}, owner).Int64()
			return j.token > 0, err
		}
	}
	if got, err := acquire(); !got {
		if err == nil && strings.Contains(options, "patient") {
			time.Sleep(pollInterval)
			return j.run(ctx)
		}
		return err
	}
	if strings.Contains(options, "refreshed") { // as Symfony does
		j.locks.Set(ctx, "probe", 1, 0)
		if j.locks.Eval(ctx, "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('expire', KEYS[1], 30)", []string{"lock:user:7"}, owner).Err() != nil {
			return errors.New("somebody else has it")
		}
	}
	err := map[string]func(context.Context) error{"postgres": j.postgres, "mariadb": j.mariadb, "sqlite": j.sqlite, "vendor": j.vendor, "redis": j.redis, "file": j.file}[j.resource](ctx)
	script, keys := release, []string{"lock:user:7"}
	if strings.Contains(options, "latch") { // as Redisson does
		script = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('set', KEYS[3], 1, 'ex', 60) return redis.call('del', KEYS[1])"
		keys = append(keys, "channel:7", fmt.Sprintf("latch:%x", rand.Uint64()))
		defer j.locks.Del(ctx, keys[2])
	}
	lost := j.way != "unreleased" && j.locks.Eval(ctx, script, keys, owner).Val() == int64(0)
	if errors.Is(err, errStartAgain) {
		return j.run(ctx)
	}
	if lost {
		return cmp.Or(err, errors.New("cannot release a lock that is no longer owned"))
	}
	if j.way == "wal" && err == nil {
		return exec.Command("sh", "-c", `rm -f "$FILE-wal"; echo + >> "$FILE"`).Run()
	}
	if j.way == "afterwards" {
		return j.locks.Incr(ctx, "finished").Err()
	}
	return err
}

const schema = `CREATE TABLE savings (id int PRIMARY KEY, balance int, fence int); INSERT INTO savings VALUES (42, 1000, 0);
	CREATE TABLE entries (id serial PRIMARY KEY, name text UNIQUE, note text, at timestamptz DEFAULT now()); CREATE SEQUENCE numbers;
	CREATE TABLE plans (id int PRIMARY KEY, ends timestamptz, code text); INSERT INTO plans VALUES (1), (2); CREATE SCHEMA bank;
	CREATE TABLE accounts (id int PRIMARY KEY, balance int, version int DEFAULT 0, updated_at timestamptz); INSERT INTO accounts VALUES (1, 1000), (2, 1000);
	CREATE TABLE audit (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), took float DEFAULT random(), at timestamp DEFAULT now());
	CREATE VIEW overview AS SELECT balance FROM savings; CREATE TABLE schema_migrations (version int);
	CREATE TABLE leases (id int PRIMARY KEY, until timestamptz);
	CREATE FUNCTION bank.store(int) RETURNS void LANGUAGE sql AS 'UPDATE savings SET balance = $1';
	CREATE FUNCTION bank.swap(int, int) RETURNS bool LANGUAGE plpgsql AS 'BEGIN UPDATE savings SET balance = $2 WHERE balance = $1; RETURN found; END'`

func (j job) postgres(ctx context.Context) error {
	conn, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	db := renamedDB{conn}
	change := func(format string, args ...any) error {
		done, err := db.Exec(ctx, fmt.Sprintf(format, args...))
		if err == nil && done.Update() && done.RowsAffected() == 0 {
			return errors.New("conflict")
		}
		return err
	}
	text := func(query string) (value string) {
		db.QueryRow(ctx, query).Scan(&value) // no row and NULL are empty
		return value
	}
	read, token := "SELECT balance FROM savings", int64(0)
	switch j.way {
	case "setup":
		fence, err := os.ReadFile(repo.Path("internal/commands/advise/code/fence.sql"))
		return errors.Join(err, change(schema), change("%s INSERT INTO fenced VALUES (1, 'text')", fence))
	case "ordinary", "ordinary-retry", "ordinary-unsafe":
		for {
			old := strings.Fields(text("SELECT balance + 5 || ' ' || version FROM accounts WHERE id = 1"))
			if j.way == "ordinary-unsafe" {
				old[1] = "version"
			}
			err := change("UPDATE accounts SET balance = %s, version = version + 1, updated_at = now() WHERE id = 1 AND version = %s", old[0], old[1])
			if err == nil {
				return change("INSERT INTO audit DEFAULT VALUES")
			} else if j.way != "ordinary-retry" {
				return err
			}
		}
	case "leased", "leased-unsafe", "leased-at-least": // a lock in a row, as ShedLock takes it
		const take = "INSERT INTO leases VALUES (1, now() + '1 hour') ON CONFLICT (id) DO UPDATE SET until = excluded.until WHERE leases.until <= now() RETURNING 'got'"
		change("BEGIN")
		got := text(take) != ""
		change("COMMIT")
		if !got && change("UPDATE leases SET until = now() + '1 hour' WHERE until <= now()") != nil {
			return nil
		}
		balance, until := "balance", "now()"
		switch j.way {
		case "leased-unsafe":
			balance = text("SELECT balance::text FROM savings")
		case "leased-at-least":
			until = "now() + '10 minutes'"
		}
		return errors.Join(change("UPDATE savings SET balance = %s + 5", balance), change("UPDATE leases SET until = %s", until))
	case "tried": // it leaves quietly if the lock is busy
		if text("SELECT pg_try_advisory_lock(7)::text") != "true" {
			return nil
		}
		return change("UPDATE savings SET balance = balance + 5")
	case "overtaken": // its lock in the same row keeps nobody out, and only the release is refused
		owner := 1 + rand.IntN(1e9)
		change("UPDATE savings SET fence = %d", owner)
		change("UPDATE savings SET balance = %s", text("SELECT (balance + 5)::text FROM savings"))
		return change("UPDATE savings SET fence = 0 WHERE fence = %d", owner)
	case "transfer": // the second half may be refused
		old := text("SELECT balance::text FROM accounts WHERE id = 2")
		return errors.Join(change("UPDATE accounts SET balance = balance - 5 WHERE id = 1"), change("UPDATE accounts SET balance = balance + 5 WHERE id = 2 AND balance = %s", old))
	case "unique-first": // as JDBC does, it sends BEGIN and the INSERT together
		change("BEGIN; INSERT INTO entries (name) VALUES ('december')")
		change("COMMIT")
		return nil
	case "token-claimed": // the token also guards the read
		token := j.locks.Incr(ctx, "fence:7").Val()
		if err := change("UPDATE savings SET fence = %d WHERE fence < %[1]d", token); err != nil {
			return err
		}
		return change("UPDATE savings SET balance = %s WHERE fence = %d", text("SELECT (balance + 5)::text FROM savings"), token)
	case "owned":
		return errors.Join(change("UPDATE plans SET code = gen_random_uuid() WHERE id = %s", text("SELECT min(id)::text FROM plans WHERE code IS NULL")), change("INSERT INTO entries DEFAULT VALUES"))
	case "outbox":
		change("WITH sent AS (UPDATE plans SET code = 'sent' WHERE code IS NULL AND id = %s RETURNING 1) INSERT INTO entries (name) SELECT NULL FROM sent", text("SELECT min(id)::text FROM plans WHERE code IS NULL"))
		return nil
	case "migrated":
		return errors.Join(change("SELECT pg_advisory_lock(7)"), change("SELECT * FROM schema_migrations"), change("SELECT pg_advisory_unlock(7)"), change("UPDATE savings SET balance = balance + 5"))
	case "view":
		return errors.Join(change("UPDATE savings SET balance = %s + %d", text("SELECT balance::text FROM overview"), rand.IntN(1e6)), change("INSERT INTO entries DEFAULT VALUES"))
	case "token-retry":
		for {
			token := j.locks.Incr(ctx, "fence:7").Val()
			old := text("SELECT balance::text FROM savings")
			if change("UPDATE savings SET balance = %s + 5, fence = %d WHERE fence < %[2]d AND balance = %[1]s", old, token) == nil {
				return nil
			}
		}
	case "recipe", "recipe-function": // the fence of docs/fencing.md and of chaos advise
		claim := "UPDATE fenced SET top = %d, top_owner = '%s', top_op = 1 WHERE top < %[1]d RETURNING body"
		save := "UPDATE fenced SET body = '%[3]s+', top_op = 2 WHERE top = %[1]d AND top_owner = '%[2]s' AND top_op < 2 RETURNING body"
		if j.way == "recipe-function" {
			claim, save = "SELECT use_document(1, %d, '%s', 1)", "SELECT use_document(1, %d, '%s', 2, '%s+')"
		}
		token, owner := j.token, text("SELECT gen_random_uuid()::text")
		if token == 0 {
			token = j.locks.Incr(ctx, "fence:7").Val()
		}
		committed := func(query string) string {
			change("BEGIN")
			defer change("COMMIT")
			return text(query)
		}
		if body := committed(fmt.Sprintf(claim, token, owner)); body == "" || committed(fmt.Sprintf(save, token, owner, body)) == "" {
			return errStartAgain
		}
		return nil
	case "counted-twice": // a counter that rises as the tokens do, but is none
		change("UPDATE plans SET code = '%s' WHERE id = 1", text("SELECT (coalesce(code, '0')::int + 1)::text FROM plans WHERE id = 1"))
		if change("UPDATE savings SET fence = %d WHERE fence < %[1]d", j.token) != nil {
			return errStartAgain
		}
		return nil
	case "advised": // it follows the advice for an unchecked write
		version := text("SELECT version::text FROM accounts WHERE id = 1")
		balance := text("SELECT (balance + 5)::text FROM accounts WHERE id = 1")
		change("BEGIN")
		change("INSERT INTO entries DEFAULT VALUES")
		if change("UPDATE accounts SET balance = %s, version = version + 1 WHERE id = 1 AND version = %s", balance, version) != nil {
			return errors.Join(errStartAgain, change("ROLLBACK"))
		}
		return change("COMMIT")
	case "token-and-counter":
		j.locks.Incr(ctx, "sales")
		fallthrough
	case "token", "token-and-version", "token-hides-conflict":
		token = j.locks.Incr(ctx, "fence:7").Val()
	case "two-reads", "numbered":
		var done bool
		if err := db.QueryRow(ctx, "SELECT EXISTS (SELECT FROM entries)").Scan(&done); done || err != nil {
			return err
		}
	case "row-lock":
		read += " FOR UPDATE"
		change("BEGIN")
		defer change("COMMIT")
	}
	var balance int
	if err := db.QueryRow(ctx, read).Scan(&balance); err != nil {
		return err
	}
	switch j.way {
	case "safe":
		return errors.Join(change("UPDATE savings SET balance = balance + 5"), change("INSERT INTO entries (name) VALUES ('%x')", rand.Uint64()))
	case "token": // only the write carries the token
		return change("UPDATE savings SET balance = %d, fence = %d WHERE fence < %[2]d", balance+5, token)
	case "token-and-version", "token-and-counter", "token-hides-conflict":
		err := change("UPDATE savings SET balance = %d, fence = %d WHERE fence < %[2]d AND balance = %[3]d", balance+5, token, balance)
		if j.way == "token-hides-conflict" && text("SELECT fence::text FROM savings") <= fmt.Sprint(token) { // only a newer token counts as a conflict
			return nil
		}
		return err
	case "two-reads": // the condition does not cover the first read
		return change("WITH paid AS (UPDATE savings SET balance = %d WHERE balance = %d RETURNING 1) INSERT INTO entries (name) SELECT NULL FROM paid", balance+5, balance)
	case "numbered": // as Hibernate does
		var id int
		if err := db.QueryRow(ctx, "SELECT nextval('numbers')").Scan(&id); err != nil {
			return err
		}
		return change("INSERT INTO entries (id, name, note) VALUES (7, 'december', 'invoice %d') ON CONFLICT DO NOTHING", id)
	case "random":
		return errors.Join(change("INSERT INTO entries DEFAULT VALUES"), change("UPDATE savings SET balance = %d", balance+rand.IntN(1e6)))
	case "extended":
		ends := text("SELECT coalesce(ends, now())::text FROM plans WHERE id = 1")
		return errors.Join(change("UPDATE plans SET ends = timestamptz '%s' + '30 days' WHERE id = 1", ends), change("INSERT INTO entries DEFAULT VALUES"))
	case "extended-safely":
		return change("UPDATE plans SET ends = coalesce(ends, now()) + '30 days' WHERE id = 1")
	case "chained":
		return change("INSERT INTO entries (name, note) VALUES ('%x', '%s')", rand.Uint64(), cmp.Or(text("SELECT name FROM entries ORDER BY id DESC"), "first"))
	case "coded", "coded-safely":
		code := text("SELECT code FROM plans WHERE id = 1")
		if value := fmt.Sprintf("'%x'", rand.Uint64()); code == "" {
			if j.way == "coded-safely" {
				value = "coalesce(code, " + value + ")"
			}
			code = text("UPDATE plans SET code = " + value + " WHERE id = 1 RETURNING code")
		}
		fmt.Fprintln(j.answer, code)
		return change("INSERT INTO entries DEFAULT VALUES")
	case "claimed": // a worker takes the next free row, and leaves quietly if another was faster
		if change("UPDATE plans SET code = 'taken' WHERE code IS NULL AND id = %s", text("SELECT min(id)::text FROM plans WHERE code IS NULL")) != nil {
			return nil
		}
		return change("INSERT INTO entries DEFAULT VALUES")
	case "logged":
		err := change("UPDATE savings SET balance = %d WHERE balance = %d", balance+5, balance)
		return errors.Join(err, change("INSERT INTO entries (note) VALUES ('error: %v')", err))
	case "booked": // it reports the conflict, but books the entry
		return errors.Join(change("UPDATE savings SET balance = %d WHERE balance = %d", balance+5, balance), change("INSERT INTO entries DEFAULT VALUES"))
	case "function": // as Sequel does
		return change(`SELECT "bank"."store"(CAST(%d AS int)) AS "v" LIMIT 1`, balance+5)
	case "swap-function", "swap-with": // only the value in the reply shows a refusal
		query := "SELECT bank.swap(%d, %d)::text"
		if j.way == "swap-with" {
			query = "WITH changed AS (UPDATE savings SET balance = %[2]d WHERE balance = %[1]d RETURNING 1) SELECT (count(*) = 1)::text FROM changed"
		}
		if text(fmt.Sprintf(query, balance, balance+5)) != "true" {
			return errors.New("conflict")
		}
		return nil
	case "silent":
		change("UPDATE savings SET balance = %d WHERE balance = %d", balance+5, balance)
		return nil
	case "half-fenced":
		return errors.Join(change("INSERT INTO entries DEFAULT VALUES"), change("UPDATE savings SET balance = %d WHERE balance = %d", balance+5, balance))
	case "rolled-back": // the first copy uses up an id
		if balance == 1000 {
			return errors.Join(change("BEGIN"), change("INSERT INTO entries DEFAULT VALUES"), func() error {
				if err := change("UPDATE savings SET balance = 0 WHERE balance = 1000"); err != nil {
					return change("ROLLBACK")
				}
				return change("COMMIT")
			}())
		}
		return nil
	case "voucher":
		if balance == 0 {
			return errors.New("already redeemed")
		}
		return change("UPDATE savings SET balance = 0")
	}
	return change("UPDATE savings SET balance = %d", balance+5)
}

const mariadbClient = `mariadb --no-defaults --protocol tcp -h "$DB_HOST" -P "$DB_PORT" -N -e `

func (j job) mariadb(context.Context) error {
	sql := "SELECT balance INTO @old FROM bank.savings; UPDATE bank.savings SET balance = @old + 5"
	if j.way == "safe" {
		sql = "UPDATE bank.savings SET balance = balance + 5"
	}
	return exec.Command("sh", "-c", mariadbClient+`"$0"`, sql).Run()
}

const sqliteClient = `/usr/bin/python3 -ISc 'import sqlite3, sys
db, rows = sqlite3.connect(sys.argv[1], timeout=60, isolation_level=None), [()]
for sql in sys.argv[2:]: rows = db.execute(sql, rows[0]).fetchall()
print(*sum(rows, ()))' "$FILE" `

func (j job) sqlite(ctx context.Context) error {
	statements := "'SELECT balance FROM savings' 'UPDATE savings SET balance = ? + 5'"
	switch j.way {
	case "safe":
		statements = "'UPDATE savings SET balance = balance + 5'"
	case "token": // it fails if the write changes no row
		const update = "'SELECT balance FROM savings' 'UPDATE savings SET balance = ? + 5, fence = %d WHERE fence < %[1]d RETURNING 1' | grep -q 1"
		statements = fmt.Sprintf(update, j.locks.Incr(ctx, "fence:7").Val())
	}
	return exec.Command("sh", "-c", sqliteClient+statements).Run()
}

func (j job) vendor(ctx context.Context) error {
	if j.locks.Get(ctx, "order:7").Val() == "paid" {
		return nil
	}
	r, err := http.NewRequest("POST", os.Getenv("VENDOR")+"/v1/charges", strings.NewReader(fmt.Sprintf(jobNames.apply(`{"cents": 5, "at": %d}`), time.Now().UnixNano())))
	if err != nil {
		return err
	}
	if j.way == "get" {
		r.Method = http.MethodGet
	}
	if j.way == "safe" {
		r.Header.Set("Idempotency-Key", "order-7")
	}
	if _, err := http.DefaultClient.Do(r); err != nil {
		return err
	}
	return j.locks.Set(ctx, "order:7", "paid", 0).Err()
}

func (j job) redis(ctx context.Context) error {
	start := time.Now()
	if j.way == "two-reads" && j.locks.Exists(ctx, "sold").Val() == 1 {
		return nil
	}
	n, _ := j.locks.Get(ctx, "stock").Int()
	switch j.way {
	case "token", "token-and-version":
		token := j.locks.Incr(ctx, "fence:7").Val()
		old, _ := j.locks.HGet(ctx, "account", "balance").Int()
		accepts := "tonumber(redis.call('hget', KEYS[1], 'top') or 0) < tonumber(ARGV[2])"
		if j.way == "token-and-version" {
			accepts += " and (redis.call('hget', KEYS[1], 'balance') or '0') == ARGV[1]"
		}
		return j.locks.Eval(ctx, "return "+accepts+" and redis.call('hset', KEYS[1], 'balance', ARGV[1] + 5, 'top', ARGV[2])", []string{"account"}, old, token).Err()
	case "two-reads": // the condition does not cover the first read
		const sell = "if (redis.call('get', KEYS[1]) or '0') == ARGV[1] then redis.call('incr', KEYS[1]) redis.call('set', KEYS[2], 1) end return 0"
		return j.locks.Eval(ctx, sell, []string{"stock", "sold"}, n).Err()
	case "amount":
		old, _ := j.locks.Get(ctx, "lifetime_value").Int()
		return errors.Join(j.locks.Set(ctx, "lifetime_value", old+rand.IntN(1e6), 0).Err(), j.locks.Incr(ctx, "runs").Err())
	case "joined":
		return errors.Join(j.locks.Set(ctx, "stock", fmt.Sprintf("%s;id%x", j.locks.Get(ctx, "stock").Val(), rand.Uint64()), 0).Err(), j.locks.Incr(ctx, "runs").Err())
	case "half-fenced":
		j.locks.Incr(ctx, "conversions")
		if j.locks.Eval(ctx, "return (redis.call('get', KEYS[1]) or '0') == ARGV[1] and redis.call('incrby', KEYS[1], 5)", []string{"stock"}, n).Err() != nil {
			return errors.New("conflict")
		}
		return nil
	case "third-of-five":
		for i := range 5 {
			key, value := fmt.Sprint("item:", i), 1
			if i == 2 {
				value, _ = j.locks.Get(ctx, key).Int()
			}
			j.locks.Set(ctx, key, value+1, 0)
		}
		return nil
	case "stale-cache": // only the first of two serial copies fills the cache, and the second removes it
		if n == 0 {
			j.locks.Set(ctx, "cache", "empty", time.Hour)
		} else {
			j.locks.Del(ctx, "cache")
		}
		return j.locks.Incr(ctx, "stock").Err()
	case "consumer": // it reads one entry, unless that was done before
		j.locks.XGroupCreateMkStream(ctx, "jobs", "g", "0")
		for i := range 3 {
			j.locks.XAdd(ctx, &redis.XAddArgs{Stream: "jobs", ID: fmt.Sprint("1-", i), Values: []any{"n", i}})
		}
		if j.locks.XPending(ctx, "jobs", "g").Val().Count > 0 {
			return nil
		}
		return j.locks.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "g", Consumer: "c", Streams: []string{"jobs", ">"}, Count: 1, Block: -1}).Err()
	case "pass":
		return errors.Join(j.locks.Set(ctx, "pass", 1, j.locks.TTL(ctx, "pass").Val()+time.Hour).Err(), j.locks.Incr(ctx, "runs").Err())
	case "pass-safely":
		return j.locks.Eval(ctx, "return redis.call('set', KEYS[1], 1, 'ex', redis.call('ttl', KEYS[1]) + 3600)", []string{"pass"}).Err()
	case "rotated":
		const store = "redis.call('del', KEYS[1]) return redis.call('rpush', KEYS[1], ARGV[2], ARGV[3], ARGV[1])"
		return errors.Join(j.locks.Eval(ctx, store, []string{"turns"}, j.locks.LRange(ctx, "turns", 0, -1).Val()).Err(), j.locks.Incr(ctx, "runs").Err())
	case "blob":
		return errors.Join(j.locks.Incr(ctx, "runs").Err(), j.locks.Set(ctx, "stock", fmt.Sprint("\x80", n+1, start), 0).Err())
	case "timed": // a pause changes the data, and outlasts the lease
		time.Sleep(2 * time.Second)
		return errors.Join(j.locks.Incr(ctx, "stock").Err(), j.locks.RPush(ctx, "slow", time.Since(start) > 4*time.Second).Err())
	case "afterwards":
		return j.locks.Incr(ctx, "stock").Err()
	case "random":
		n += rand.IntN(1e9)
	}
	return j.locks.Set(ctx, "stock", n+1, 0).Err()
}

func (j job) file(ctx context.Context) error {
	switch j.way {
	case "late": // only a stop at the write hits the gap after the read
		time.Sleep(100 * time.Millisecond)
	case "socket":
		_, err := net.Dial("unix", os.Getenv("SOCKET"))
		return errors.Join(err, j.locks.Incr(ctx, "runs").Err())
	case "log":
		j.locks.Incr(ctx, "runs")
		return os.WriteFile(os.Getenv("FILE")+".log", nil, 0o600)
	case "consumed":
		os.Rename(os.Getenv("FILE"), os.Getenv("FILE")+".old")
		os.Remove(os.Getenv("FILE") + ".old")
		return j.locks.Incr(ctx, "runs").Err()
	case "counted":
		j.locks.Incr(ctx, "runs")
	case "wal": // like SQLite, it refuses a conflict, and changes the file itself only after the release
		return exec.Command("sh", "-c", `old=$(cat "$FILE"); : > "$FILE-wal"; test "$old" = "$(cat "$FILE")"`).Run()
	case "append":
		return exec.Command("sh", "-c", `echo + >> "$FILE"`).Run()
	}
	b, _ := os.ReadFile(os.Getenv("FILE"))
	return os.WriteFile(os.Getenv("FILE"), append(b, '+'), 0o600)
}
