package advise

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/workloads"
	"lockchaos/workloads/resource"
	"lockchaos/workloads/workload"
)

// slowCommit keeps a transaction open, so that the clients of a race overlap even on one core.
const slowCommit = "; SELECT pg_sleep(0.002)"

// printed returns a file of a case, and checks that the terminal and the page show exactly its bytes.
func printed(t *testing.T, name, language string) string {
	t.Helper()
	c, err := Find(strings.Replace(name, "fence", "document", 1))
	must(t, err)
	b, err := os.ReadFile("code/" + name + "." + language)
	must(t, err)
	file, a := string(b), Answer{Case: c, Rows: []Row{{}}}
	var text, page strings.Builder
	must(t, a.Document().Write(&text, "terminal", 40))
	_, err = a.Markdown(&page, name)
	must(t, err)
	if !strings.Contains(text.String(), "\n\n"+file+"\n") || !strings.Contains(page.String(), "```\n"+file+"```") {
		t.Fatalf("%s.%s is missing in one of\n%s\n%s", name, language, &text, &page)
	}
	return file
}

// People copy the code, so its limits are in its comments.
func TestCodeOfVersionsAndTokensHasItsLimits(t *testing.T) {
	for _, name := range []string{"counter", "document", "fence"} {
		for _, limit := range []string{"lost reply", "only this row", "failover of the database"} {
			if !strings.Contains(printed(t, name, "sql"), limit) {
				t.Errorf("%s.sql does not say %q", name, limit)
			}
		}
	}
}

// The printed code works on real servers: with empty tables, concurrent clients and a stale holder.
func TestPrintedCode(t *testing.T) {
	testtier.In(t, testtier.Languages) // psycopg2
	testtier.Needs(t, testtier.Postgres)
	t.Parallel()
	db, r := startPostgres(t), redistest.Start(t)
	tests := map[string]func(*testing.T, server){
		"payment.sql": testPayment, "streams.sql": testStreams, "streams.lua": testRedisStreams, "gift-card.sql": testGiftCard,
		"document.sql": testDocument, "nightly.sql": testNightly, "relay.sql": testRelay, "cache.lua": testCache, "counter.sql": testCounter,
		"fence.sql": testFence,
	}
	entries, err := files.ReadDir("code")
	must(t, err)
	for _, e := range entries {
		t.Run(e.Name(), func(t *testing.T) {
			name, language, _ := strings.Cut(e.Name(), ".")
			empty := func() server {
				must(t, r.FlushAll(t.Context()).Err())
				if language == "lua" {
					return script(t, r, printed(t, name, language))
				}
				db.load(t, name)
				return db.server
			}
			if tests[e.Name()] == nil {
				t.Fatal("the file has no test")
			}
			tests[e.Name()](t, empty())
			testExamples(t, empty(), printed(t, name, language))
			if c, err := Find(name); err == nil && c.Guard != workload.None {
				testMeasuredRule(t, empty(), r, c, rules[e.Name()])
			}
		})
	}
	t.Run("paused before the commit", func(t *testing.T) { testPausedBeforeCommit(t, db) })
	t.Run("fence in one transaction", func(t *testing.T) { testFenceInOneTransaction(t, db) })
	t.Run("fence after a loss", func(t *testing.T) { testFenceAfterALoss(t, db, r, "token") })
	t.Run("fence after a loss on Redlock", func(t *testing.T) { testFenceAfterALoss(t, db, r, "n1", "n2", "n3", "n4", "n5") })
}

var example = regexp.MustCompile(`(?::|Run) ((?:SELECT|INSERT) .*?;)|--eval \S+ (\S+) ,(.*)`)

// testExamples runs the calls that the comments of a file show.
func testExamples(t *testing.T, s server, file string) {
	calls := example.FindAllStringSubmatch(file, -1)
	if len(calls) == 0 {
		t.Error("the file shows no call")
	}
	for _, m := range calls {
		if got := s[0]("%s", strings.Join(m[1:], "")); strings.Contains(got, "ERR") {
			t.Errorf("%s: %s", m[0], got)
		}
	}
}

func testPayment(t *testing.T, s server) {
	s.race(t, "SELECT start_charge(RACE)"+slowCommit, 1, "t", "f")
	s.expect(t, "SELECT confirm_charge(1)", "")
	s.expect(t, "SELECT start_charge(1)", "f") // a stale holder
	s.expect(t, "SELECT array_agg(order_id) FROM charges WHERE charged", "{1}")
}

func testStreams(t *testing.T, s server) {
	const play = "SELECT play_stream(RACE, 'dCLIENT', 2, '1 hour')" + slowCommit
	s.race(t, play, 2, "t", "f") // new users
	s.race(t, play, 2, "t", "f") // heartbeats
	s.expect(t, "UPDATE streams SET device = 'stale ' || device, ends = now()", "")
	s.race(t, play, 2, "t", "f") // the devices have died

	s.expect(t, "SELECT play_stream(0, 'tv', 1, '1 ms'), pg_sleep(0.002)", "t")
	s.expect(t, "SELECT play_stream(0, 'phone', 1, '1 hour')", "t")
	s.expect(t, "SELECT play_stream(0, 'tv', 1, '1 hour')", "f") // a stale holder

	s.expect(t, uncommitted+"SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1", "1")
	s[1]("SELECT play_stream(0, 'laptop', 2, '1 hour')")
	s.fails(t, "SELECT play_stream(0, 'tv', 2, '1 hour')", "SQLSTATE 40001")
}

func testRedisStreams(t *testing.T, s server) {
	s.race(t, "userRACE dCLIENT 2 3600000", 2, "1", "0")
	s.expect(t, "user laptop 2 3600000", "1")
	s.expect(t, "user tv 2 1", "1")
	redistest.Until(t, "the stream expires", func() bool { return s[1]("user phone 2 3600000") == "1" })
	s.expect(t, "user tv 2 3600000", "0") // a stale holder
	s.fails(t, "user phone", "expected DEVICE")
}

func testGiftCard(t *testing.T, s server) {
	s.race(t, "SELECT pay(-RACE, RACE, 10)"+slowCommit, 0, "paid", "refused") // no card
	s.expect(t, fmt.Sprintf("INSERT INTO cards SELECT generate_series(1, %d), 45", races), "")
	s.race(t, "SELECT pay(-RACE, RACE, 10)"+slowCommit, 1, "paid", "already paid")
	s.race(t, "SELECT pay(RACE * 100 + CLIENT, RACE, 10)"+slowCommit, 3, "paid", "refused")
	s.expect(t, "SELECT pay(-1, 1, 10)", "already paid") // a stale holder
	s.fails(t, "SELECT pay(0, 1, -10)", "purchases_cents_check")
	s.expect(t, "SELECT array_agg(DISTINCT balance) FROM cards", "{5}")
	s.expect(t, "SELECT sum(cents) FROM purchases", fmt.Sprint(40*races))
}

func testCounter(t *testing.T, s server) {
	s.expect(t, "SELECT save_counter(1, 'a', 0, 1)", "f") // no row
	s.expect(t, fmt.Sprintf("INSERT INTO counters SELECT generate_series(1, %d)", races), "")
	s.race(t, "SELECT save_counter(RACE, 'jobCLIENT', 0, 1)"+slowCommit, 1, "t", "f")
	s.expect(t, "SELECT save_counter(1, 'a', 1, 2)", "t")
	s.expect(t, "SELECT save_counter(1, 'b', 1, 9)", "f") // a stale holder
	s.expect(t, "SELECT save_counter(1, 'a', 2, 3)", "t") // a retry after a lost reply
	s.expect(t, "SELECT value FROM counters WHERE id = 1", "2")
	s.fails(t, "SELECT save_counter(1, NULL, 2, 3)", "not-null")

	s.expect(t, "UPDATE counters SET version = 9", "")
	s.race(t, "SELECT save_counter(RACE, 'twice', 9, 7)"+slowCommit, clients, "t", "f") // deliveries of one job
	s.expect(t, "SELECT array_agg(DISTINCT version) FROM counters", "{10}")
}

func testDocument(t *testing.T, s server) {
	s.expect(t, "SELECT save_document(1, 'a', 0, 'new')", "f") // no row
	s.expect(t, fmt.Sprintf("INSERT INTO documents SELECT generate_series(1, %d)", races), "")
	s.race(t, "SELECT save_document(RACE, 'jobCLIENT', 0, 'old')"+slowCommit, 1, "t", "f")
	s.expect(t, "SELECT version FROM documents WHERE id = 1; ROLLBACK", "1") // a read needs no commit
	s.expect(t, "SELECT save_document(1, 'a', 1, 'new')", "t")
	s.expect(t, "SELECT save_document(1, 'b', 1, 'stale')", "f")
	s.expect(t, "SELECT save_document(1, 'a', 2, 'twice')", "t") // a retry after a lost reply
	s.expect(t, "DELETE FROM documents WHERE id = 1 RETURNING body", "new")
	s.expect(t, "SELECT save_document(1, 'b', 2, 'stale')", "f")
}

func testNightly(t *testing.T, s server) {
	const takeOver = "SELECT take_over_run('jobRACE', '2026-12-19', '1 hour')" + slowCommit
	s.race(t, takeOver, 0, "1", "")
	s.race(t, "SELECT start_run('jobRACE', '2026-12-19')"+slowCommit, 1, "1", "")
	s.race(t, takeOver, 0, "2", "")
	s.expect(t, "UPDATE runs SET started = started - interval '1 hour'; CREATE TABLE invoices (attempt int)", "")
	s.race(t, takeOver, 1, "2", "")

	const finish = "INSERT INTO invoices VALUES (%d); SELECT finish_run('job1', '2026-12-19', %[1]d)"
	s.fails(t, fmt.Sprintf(finish, 1), "not the running attempt") // a stale holder
	s.expect(t, fmt.Sprintf(finish, 2), "")
	s.fails(t, fmt.Sprintf(finish, 2), "not the running attempt")
	s.expect(t, "SELECT array_agg(attempt) FROM invoices", "{2}")
	s.expect(t, "SELECT take_over_run('job1', '2026-12-19', '0')", "")
}

func testRelay(t *testing.T, s server) {
	s.expect(t, "SELECT event FROM next_event", "")
	s.race(t, "SELECT accept_event('audit', RACE)"+slowCommit, 1, "t", "f")
	s.expect(t, "INSERT INTO outbox (body) SELECT generate_series(1, 9); CREATE TABLE handled (n serial, event int)", "")
	const publish = "INSERT INTO handled (event) SELECT %s WHERE accept_event('mail', %[1]s)"
	s.together(func(_ int, c client) string { // all workers believe that they hold the lock
		for range 9 {
			if event := c("SELECT event FROM next_event"); event != "" {
				c(publish+slowCommit, event)
				c("SELECT remove_event(%s)", event)
			}
		}
		return ""
	})
	s.expect(t, "INSERT INTO outbox (body) VALUES ('new')", "")
	s.expect(t, fmt.Sprintf(publish, "1")+"; SELECT remove_event(1)", "") // a stale holder
	s.expect(t, "SELECT array_agg(event ORDER BY n) FROM handled", "{1,2,3,4,5,6,7,8,9}")
	s.expect(t, "SELECT body FROM next_event", "new")
}

func testCache(t *testing.T, s server) {
	s.race(t, "lockRACE acquire oCLIENT 3600000", 1, "1", "0")
	s.expect(t, "lock release a", "0")
	s.expect(t, "lock acquire a 1", "1")
	redistest.Until(t, "the lock expires", func() bool { return s[1]("lock acquire b 3600000") == "1" })
	s.expect(t, "lock release a", "0") // a stale holder
	s.expect(t, "lock acquire c 3600000", "0")
	s.expect(t, "lock release b", "1")
	s.expect(t, "lock acquire c 3600000", "1")
	s.fails(t, "lock acquire d", "expected acquire")
}

// rule translates an operation of the runs into a call of the printed code.
type rule struct {
	asked []int64 // the values to write
	// accepts sends the operation to the resource with the number id.
	accepts func(c client, id int, a resource.Attempt) bool
}

var rules = map[string]rule{
	"payment.sql": {[]int64{1, 2, 3}, func(c client, id int, a resource.Attempt) bool {
		return c("SELECT start_charge(%d%d)", id, a.Asked) == "t"
	}},
	"streams.sql": {[]int64{1, 1, -1}, func(c client, id int, a resource.Attempt) bool {
		return c("SELECT play_stream(%d, '%s', 2, '%d hours')", id, a.Host, max(a.Asked, 0)) == "t" || a.Asked < 0
	}},
	"streams.lua": {[]int64{1, 1, -1}, func(c client, id int, a resource.Attempt) bool {
		return c("user%d %s 2 %d", id, a.Host, max(a.Asked, 0)*a.TTL.Milliseconds()) == "1" || a.Asked < 0
	}},
	"gift-card.sql": {[]int64{1, 2, 3, 4, 5, 6}, func(c client, id int, a resource.Attempt) bool {
		return c("INSERT INTO cards VALUES (%d, 3) ON CONFLICT DO NOTHING; SELECT pay(%[1]d%d, %[1]d, 1)", id, a.Asked) == "paid"
	}},
	"document.sql": {[]int64{1, 2, 3}, func(c client, id int, a resource.Attempt) bool {
		return c("INSERT INTO documents VALUES (%d) ON CONFLICT DO NOTHING; SELECT save_document(%[1]d, '%d', %d, '%d')", id, a.Op, a.Seen, a.Asked) == "t"
	}},
	"counter.sql": {[]int64{1, 2, 3}, func(c client, id int, a resource.Attempt) bool {
		return c("INSERT INTO counters VALUES (%d) ON CONFLICT DO NOTHING; SELECT save_counter(%[1]d, '%d', %d, %d)", id, a.Op, a.Seen, a.Asked) == "t"
	}},
	"nightly.sql": {[]int64{1, 3, 5}, func(c client, id int, a resource.Attempt) bool {
		return c("SELECT start_run('job%d', date '2026-12-19' + %d)", id, a.Asked) == "1"
	}},
	"relay.sql": {[]int64{1, 2, 3}, func(c client, id int, a resource.Attempt) bool {
		return c("SELECT accept_event('consumer%d', %d)", id, a.Asked) == "t"
	}},
}

// testMeasuredRule sends random operations to the printed code, and to the guard that the runs of
// the case measure. Both must accept the same operations.
func testMeasuredRule(t *testing.T, s server, r *redistest.Server, c Case, rule rule) {
	measured, err := scenario.NewCatalogue(scenarios.Files).Get(c.Scenario)
	must(t, err)
	w, err := workloads.Find(measured.Workload.Kind)
	must(t, err)
	for id := range 20 {
		guard, err := resource.NewRedis(t.Context(), w, c.Guard, fmt.Sprint(id), func(string) *redis.Client { return r.Client }, r.Client)
		must(t, err)
		rng := rand.New(rand.NewPCG(1, uint64(id)))
		for range 15 {
			host := fmt.Sprint("w", rng.IntN(3))
			a := resource.Attempt{Host: host, Owner: host, Op: rng.Int64N(5), Token: rng.Int64N(4), Asked: rule.asked[rng.IntN(len(rule.asked))], TTL: time.Hour}
			a.Seen = rng.Int64N(4)
			want := guard.Write(t.Context(), a)
			if c.Name == "streams" && want.Result == history.Refused {
				if a.Asked < 0 { // the device has no stream to stop
					continue
				}
				// The guard tells a heartbeat from a start. The printed code has one call for both.
				want = guard.Write(t.Context(), resource.Attempt{Host: host})
			}
			if got := rule.accepts(s[0], id, a); got != (want.Result == history.OK || want.Duplicate) {
				t.Fatalf("seed %d, %+v: the printed code accepts it: %t, but the guard %s answers %+v", id, a, got, c.Guard, want)
			}
		}
	}
}
