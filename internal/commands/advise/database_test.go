package advise

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"

	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// plainGuard is one way to add 1 to a counter. read returns the value and the version, and write whether the job is stored.
type plainGuard struct{ name, read, write, value string }

// The first four guards are the columns of hammer's table for the faults of the database.
var plainGuards = []plainGuard{
	{"lock alone", "SELECT value, 0 FROM plain WHERE id = 1", "UPDATE plain SET value = NEW WHERE id = 1 RETURNING true", "value FROM plain WHERE id = 1"},
	{"fence.sql", "SELECT use_document(1, TOKEN, 'oTOKEN', 1)::int, 0", "SELECT use_document(1, TOKEN, 'oTOKEN', 2, 'NEW') IS NOT NULL", "body::int FROM fenced"},
	{
		"compare-and-set", "SELECT value, version FROM plain WHERE id = 2",
		"WITH u AS (UPDATE plain SET value = NEW, version = version + 1 WHERE id = 2 AND version = SEEN RETURNING 1) SELECT count(*) = 1 FROM u",
		"value FROM plain WHERE id = 2",
	},
	{"counter.sql", "SELECT value, version FROM counters", "SELECT save_counter(1, 'JOB', SEEN, NEW)", "value FROM counters"},
	{"document.sql", "SELECT body::int, version FROM documents", "SELECT save_document(1, 'JOB', SEEN, 'NEW')", "body::int FROM documents"},
}

const plainRows = `CREATE TABLE plain (id int, value int, version int); INSERT INTO plain VALUES (1, 0, 0), (2, 0, 0);
INSERT INTO fenced VALUES (1, '0'); INSERT INTO counters VALUES (1); INSERT INTO documents VALUES (1, '0');`

// Plain workers confirm hammer's table, and show that the printed SQL loses jobs only in an asynchronous failover.
func TestGuardsUnderFaultsOfTheDatabase(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Postgres)
	t.Parallel()
	c := startPlainCluster(t)
	schema := printed(t, "fence", "sql") + printed(t, "counter", "sql") + printed(t, "document", "sql") + plainRows
	const ok, twice, lost = 0, +1, -1 // the counter minus the number of acknowledged jobs
	for _, row := range []struct {
		name  string
		fault func(plainWorkers)
		want  [5]int64
	}{
		{"a holder is paused", plainWorkers.pause, [...]int64{lost, ok, ok, ok, ok}},
		{"the database loses a reply", func(ws plainWorkers) { ws.loseReplies(func() {}) }, [...]int64{twice, twice, twice, ok, ok}},
		{"the database restarts", func(ws plainWorkers) { ws.loseReplies(c.primary.Load().restart) }, [...]int64{twice, twice, twice, ok, ok}},
		{"the database fails over", func(ws plainWorkers) {
			replica := c.addReplica(false)
			ws.work()
			replica.disconnect()
			ws.work()
			ws.work()
			replica.takeOver()
		}, [...]int64{2 * lost, 2 * lost, 2 * lost, 2 * lost, 2 * lost}},
		{"the database fails over synchronously", func(ws plainWorkers) {
			ws.loseReplies(c.addReplica(true).takeOver)
		}, [...]int64{twice, twice, twice, ok, ok}},
		{"the database restarts before its synchronous replica has a commit, and then fails over", func(ws plainWorkers) {
			replica := c.addReplica(true)
			replica.disconnect()
			ws.whileCommitsWait(c.primary.Load(), c.primary.Load().restart, replica.takeOver)
		}, [...]int64{ok, ok, ok, ok, ok}},
	} {
		c.primary.Load().run("DROP SCHEMA public CASCADE; CREATE SCHEMA public;\n" + schema)
		var ws plainWorkers
		for _, g := range plainGuards {
			ws = append(ws, &plainWorker{t: t, plainGuard: g, relay: c.startRelay()})
		}
		ws.work()
		row.fault(ws)
		ws.work()
		for i, w := range ws {
			var value int64
			c.primary.Load().run("SELECT "+w.value, &value)
			got := value - w.acknowledged
			t.Logf("%s: %s: %+d", row.name, w.name, got)
			if got != row.want[i] {
				t.Errorf("%s: %s: the counter is %d after %d jobs, want %d", row.name, w.name, value, w.acknowledged, w.acknowledged+row.want[i])
			}
		}
	}
}

// plainWorker needs no lock, because the test decides when its jobs overlap. Each attempt gets a higher token.
type plainWorker struct {
	plainGuard
	t                         *testing.T
	relay                     *plainRelay
	jobs, token, acknowledged int64
}

// job repeats a new job with the same id until the database acknowledges it. afterRead runs only in the first attempt.
func (w *plainWorker) job(afterRead func()) {
	w.jobs++
	id := w.jobs
	var err error
	for range 5 { // no fault of the test needs more than three attempts
		var stored bool
		if stored, err = w.attempt(id, afterRead); stored {
			w.acknowledged++
			return
		}
		afterRead = func() {}
	}
	w.t.Errorf("%s: job %d was never acknowledged; the last error is %v", w.name, id, err)
}

// attempt commits each statement by itself, so the reply to the write leaves the server after the commit.
func (w *plainWorker) attempt(id int64, afterRead func()) (stored bool, err error) {
	ctx := w.t.Context()
	var conn *pgx.Conn
	stalltest.Eventually(func() bool { conn, err = pgx.Connect(ctx, w.relay.url); return err == nil || ctx.Err() != nil })
	if err != nil {
		return false, err
	}
	defer conn.Close(ctx)
	w.token++
	token := fmt.Sprint(w.token)
	var value, version int64
	if err := conn.QueryRow(ctx, strings.ReplaceAll(w.read, "TOKEN", token)).Scan(&value, &version); err != nil {
		return false, err
	}
	afterRead()
	fill := strings.NewReplacer("TOKEN", token, "JOB", fmt.Sprint(id), "SEEN", fmt.Sprint(version), "NEW", fmt.Sprint(value+1))
	err = conn.QueryRow(ctx, fill.Replace(w.write)).Scan(&stored)
	return stored && err == nil, err
}

// plainWorkers has one worker for each guard. All of them meet the same fault.
type plainWorkers []*plainWorker

func (ws plainWorkers) work() {
	for _, w := range ws {
		w.job(func() {})
	}
}

// pause lets the next holder do a whole job between the read and the write of a job.
func (ws plainWorkers) pause() {
	for _, w := range ws {
		w.job(func() { w.job(func() {}) })
	}
}

// start runs one job of each worker in the background, and counts the jobs that have ended.
func (ws plainWorkers) start(afterRead func(*plainWorker)) (ended *atomic.Int64, wait func()) {
	ended = new(atomic.Int64)
	var all sync.WaitGroup
	for _, w := range ws {
		all.Go(func() { w.job(func() { afterRead(w) }); ended.Add(1) })
	}
	ws[0].t.Cleanup(all.Wait)
	return ended, all.Wait
}

// loseReplies runs a fault after each worker's write is committed, and then breaks the connections before the replies.
func (ws plainWorkers) loseReplies(fault func()) {
	var held atomic.Int64
	released := make(chan struct{})
	hold := func() { held.Add(1); <-released }
	_, wait := ws.start(func(w *plainWorker) { w.relay.insteadOfReply.Store(&hold) })
	defer wait()
	defer close(released)
	stalltest.Until(ws[0].t, "the relays hold all replies", func() bool { return held.Load() == int64(len(ws)) })
	fault()
}

// whileCommitsWait runs each fault when every job has ended, or waits for the synchronous replica of the primary.
func (ws plainWorkers) whileCommitsWait(primary *plainServer, faults ...func()) {
	ended, wait := ws.start(func(*plainWorker) {})
	for _, fault := range faults {
		stalltest.Until(ws[0].t, "each job has ended or waits", func() bool {
			var waiting int64
			primary.run("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'", &waiting)
			return waiting+ended.Load() == int64(len(ws))
		})
		fault()
	}
	wait()
}
