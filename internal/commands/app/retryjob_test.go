package app

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"time"
	"uuid"

	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"
)

// retrySchema is the data of retryJobs, and of the jobs in testdata/jobs.
const retrySchema = `CREATE TABLE accounts (id int PRIMARY KEY, balance int, fence int DEFAULT 0); INSERT INTO accounts VALUES (1, 1000), (2, 1000);
	CREATE TABLE applied (job text PRIMARY KEY); CREATE TABLE orders (id serial PRIMARY KEY, item text);
	CREATE TABLE diary (id serial PRIMARY KEY, line text); CREATE TABLE outbox (job text PRIMARY KEY, sent bool);
	CREATE TABLE tasks (id int PRIMARY KEY, done bool DEFAULT false, attempts int DEFAULT 0, locked_until timestamptz);
	INSERT INTO tasks SELECT generate_series(1, 4); CREATE TABLE claims AS SELECT false AS done, 0 AS version; ALTER TABLE claims ADD id serial PRIMARY KEY`

// retryJob is a job that meets lost replies and kills. The variable RETRY_JOB has its name, and may add "correct".
type retryJob struct {
	ctx     context.Context
	db      *pgx.Conn
	store   *redis.Client
	correct bool
}

func runRetryJob(ctx context.Context, words []string) error {
	db, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	j := retryJob{ctx, db, redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS_ADDR"), ReadTimeout: -1}), words[len(words)-1] == "correct"}
	if words[0] == "setup" {
		return errors.Join(j.exec(retrySchema), j.store.RPush(ctx, "items", "pen", "ink", "pad").Err())
	}
	owner := uuid.New().String()
	if got, err := j.store.SetNX(ctx, "lock:job", owner, time.Minute).Result(); !got {
		return errors.Join(err, errors.New("busy"))
	}
	defer j.store.Eval(ctx, release, []string{"lock:job"}, owner)
	for range 2 {
		if err = retryJobs[words[0]](j); err == nil {
			break
		}
		log.Print("the attempt failed: ", err)
		if fresh, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL")); err == nil {
			j.db = fresh
		}
	}
	return err
}

func (j retryJob) exec(sql string, args ...any) error {
	_, err := j.db.Exec(j.ctx, sql, args...)
	return err
}

// once runs statements in one transaction, unless the job is applied already.
func (j retryJob) once(statements ...string) (isNew bool, err error) {
	err = pgx.BeginFunc(j.ctx, j.db, func(tx pgx.Tx) error {
		tag, err := tx.Exec(j.ctx, "INSERT INTO applied VALUES ($1) ON CONFLICT DO NOTHING", "job-1")
		isNew = tag.RowsAffected() == 1
		for i := 0; i < len(statements) && isNew && err == nil; i++ {
			_, err = tx.Exec(j.ctx, statements[i])
		}
		return err
	})
	return isNew, err
}

func (j retryJob) post(key string) error {
	request, err := http.NewRequestWithContext(j.ctx, http.MethodPost, os.Getenv("VENDOR")+"/bookings", strings.NewReader(`{"order": 1}`))
	if err != nil {
		return err
	}
	request.Header.Set("Idempotency-Key", key)
	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	return reply.Body.Close()
}

const debit = "UPDATE accounts SET balance = balance - 7 WHERE id = 1"

// compareAndSet changes the claim, and reports whether it still had a version.
func (j retryJob) compareAndSet(change string, version int) (bool, error) {
	tag, err := j.db.Exec(j.ctx, "UPDATE claims SET "+change+", version = version + 1 WHERE version = $1", version)
	return tag.RowsAffected() == 1, err
}

var retryJobs = map[string]func(retryJob) error{
	// The job claims its work, and then finishes it. The mistake ignores that the claim was rejected.
	"claim": func(j retryJob) error {
		var isDone bool
		var version int
		if err := j.db.QueryRow(j.ctx, "SELECT done, version FROM claims").Scan(&isDone, &version); err != nil || isDone {
			return err
		}
		if !j.correct {
			_, err := j.compareAndSet("done = true", version)
			return errors.Join(err, j.exec("INSERT INTO orders (item) VALUES ('pen')"))
		}
		for i, change := range []string{"done = false", "done = true"} {
			if won, err := j.compareAndSet(change, version+i); !won {
				return errors.Join(err, errors.New("conflict"))
			}
		}
		return nil
	},
	// The mistake sends a whole pipeline again.
	"batch": func(j retryJob) error {
		var b pgx.Batch
		if j.correct {
			b.Queue("WITH fresh AS (INSERT INTO applied VALUES ($1) ON CONFLICT DO NOTHING RETURNING 1), "+
				"sold AS (INSERT INTO orders (item) SELECT 'pen' FROM fresh) "+debit+" AND EXISTS (SELECT FROM fresh)", "job-1")
		} else {
			b.Queue("INSERT INTO orders (item) VALUES ($1)", "pen")
			b.Queue(debit)
		}
		return j.db.SendBatch(j.ctx, &b).Close()
	},
	// The mistake sends its request only in the attempt that has seen its commit.
	"booking": func(j retryJob) error {
		if isNew, err := j.once(debit); err != nil || !isNew && !j.correct {
			return err
		}
		return j.post("job-1")
	},
	// The mistake removes the item from its queue before the work is done.
	"consumer": func(j retryJob) error {
		item, err := j.store.LIndex(j.ctx, "items", 0).Result()
		if !j.correct {
			item, err = j.store.LPop(j.ctx, "items").Result()
		}
		if err == nil {
			err = j.exec("INSERT INTO applied VALUES ($1) ON CONFLICT DO NOTHING", item)
		}
		if err != nil || !j.correct {
			return err
		}
		return j.store.LRem(j.ctx, "items", 1, item).Err()
	},

	"counter": func(j retryJob) error { return j.store.IncrBy(j.ctx, "credit", 25).Err() },
	"debit":   func(j retryJob) error { return j.exec(debit) },
	"diary": func(j retryJob) error {
		if err := j.exec("INSERT INTO diary (line) VALUES ('started')"); err != nil {
			return err
		}
		_, err := j.once(debit)
		return err
	},
	"attempts": func(j retryJob) error {
		if err := j.exec("UPDATE tasks SET attempts = attempts + 1 WHERE id = 1 AND NOT done"); err != nil {
			return err
		}
		_, err := j.once(debit, "UPDATE tasks SET done = true WHERE id = 1")
		return err
	},
	"outbox": func(j retryJob) error {
		if isNew, err := j.once(debit, "INSERT INTO outbox VALUES ('job-1', false)"); err != nil || !isNew {
			return err
		}
		if err := j.post("job-1"); err != nil {
			return err
		}
		return j.exec("UPDATE outbox SET sent = true")
	},
	"keyless": func(j retryJob) error { return j.post("") },
	"token": func(j retryJob) error {
		token, err := j.store.Incr(j.ctx, "fence").Result()
		if err == nil {
			_, err = j.once(fmt.Sprintf("UPDATE accounts SET balance = balance - 7, fence = %d WHERE id = 1 AND fence < %[1]d", token))
		}
		return err
	},
	"row-lease": func(j retryJob) error {
		tag, err := j.db.Exec(j.ctx, "UPDATE tasks SET locked_until = now() + '1 hour' WHERE id = 1 AND (locked_until IS NULL OR locked_until < now())")
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
		_, err = j.once(debit)
		return errors.Join(err, j.exec("UPDATE tasks SET locked_until = NULL"))
	},
	// It does two of the open tasks.
	"backlog": func(j retryJob) error {
		const next = "UPDATE tasks SET done = true WHERE id = (SELECT min(id) FROM tasks WHERE NOT done)"
		return errors.Join(j.exec(next), j.exec(next))
	},
}
