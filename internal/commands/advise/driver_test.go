package advise

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"lockchaos/internal/testkit/redistest"
)

// This file has the mishaps that a driver's default transactions and a Redis without its data add.

// A client is paused between a call and its commit. A rival must get its turn, and the paused client must change nothing.
func testPausedBeforeCommit(t *testing.T, db *database) {
	for name, c := range map[string]struct{ first, call, wins string }{
		"payment":   {"SELECT 1", "SELECT start_charge(1)", "t"},
		"streams":   {"SELECT 1", "SELECT play_stream(1, 'dCLIENT', 1, '1 hour')", "t"},
		"gift-card": {"INSERT INTO cards VALUES (1, 10)", "SELECT pay(CLIENT, 1, 10)", "paid"},
		"counter":   {"INSERT INTO counters (id) VALUES (1)", "SELECT save_counter(1, 'a', 0, 1)", "t"},
		"document":  {"INSERT INTO documents (id) VALUES (1)", "SELECT save_document(1, 'a', 0, 'new')", "t"},
		"nightly":   {"SELECT 1", "SELECT start_run('job', '2026-12-19')", "1"},
		"relay":     {"SELECT 1", "SELECT accept_event('mail', 1)", "t"},
	} {
		db.load(t, name)
		db.server[0]("%s", c.first)
		db.expect(t, strings.Replace(idleTimeout, "10s", "200ms", 1), "") // it counts only for new connections
		paused := db.connect(t)
		db.expect(t, "ALTER ROLE CURRENT_USER RESET ALL", "")
		if got := paused(uncommitted+"%s", strings.ReplaceAll(c.call, "CLIENT", "1")); got != c.wins {
			t.Fatalf("%s: the first client got %q", name, got)
		}
		db.expect(t, strings.ReplaceAll(c.call, "CLIENT", "2"), c.wins)
		if got := paused("COMMIT"); !strings.Contains(got, "ERROR") {
			t.Errorf("%s: the paused client has committed", name)
		}
	}
}

func testFence(t *testing.T, s server) {
	s.fails(t, "SELECT use_document(1, 34, 'a', 1)", "does not exist")
	s.expect(t, fmt.Sprintf("INSERT INTO fenced (id) SELECT generate_series(1, %d)", races), "")
	// The lock has lost its counter, and gives one token to all owners.
	s.race(t, "SELECT use_document(RACE, 34, 'oCLIENT', 1) IS NOT NULL"+slowCommit, 1, "t", "f")
	s.race(t, "SELECT use_document(RACE, 34, 'oCLIENT', 2, 'old')"+slowCommit, 1, "old", "")

	s.expect(t, "SELECT use_document(1, 35, 'a', 1)", "old")
	s.expect(t, "SELECT use_document(1, 36, 'b', 1)", "old")
	s.expect(t, "SELECT use_document(1, 35, 'a', 2, 'stale')", "")
	s.expect(t, "SELECT use_document(1, 36, 'b', 3, 'new')", "new")
	s.expect(t, "SELECT use_document(1, 36, 'b', 2, 'delayed')", "")

	// A pool rolls back a read that nobody has committed.
	s.expect(t, "SELECT use_document(1, 37, 'c', 1); ROLLBACK", "new")
	s.expect(t, "SELECT use_document(1, 38, 'd', 1); ROLLBACK", "new")
	s.expect(t, "SELECT use_document(1, 37, 'c', 2, 'of c')", "")
	s.expect(t, "SELECT use_document(1, 38, 'd', 2, 'of d')", "")

	s.expect(t, "SELECT use_document(1, 39, 'e', 1); DELETE FROM fenced WHERE id = 1", "new")
	s.fails(t, "SELECT use_document(1, 39, 'e', 2, 'stale')", "does not exist")
	s.expect(t, "INSERT INTO fenced (id) VALUES (1); SELECT use_document(1, 39, 'e', 2, 'stale')", "")
}

// The holder reads and writes in one transaction, and is paused between the two.
func testFenceInOneTransaction(t *testing.T, db *database) {
	db.load(t, "fence")
	db.expect(t, "INSERT INTO fenced VALUES (1, 'old')", "")
	paused := db.connect(t)
	paused(uncommitted + "SELECT use_document(1, 34, 'a', 1)")
	db.expect(t, "SELECT use_document(1, 35, 'b', 1)", "old")
	paused("SELECT use_document(1, 34, 'a', 2, 'stale')")
	db.expect(t, "SELECT use_document(1, 35, 'b', 2)", "old")
}

// The fence is stuck until the printed repair. A holder from before the loss stays refused. Each counter stands for a
// server, and each holder reaches another majority of them.
func testFenceAfterALoss(t *testing.T, db *database, r *redistest.Server, counters ...string) {
	db.load(t, "fence")
	db.expect(t, "INSERT INTO fenced VALUES (1, '0')", "")
	addsOne := func() bool {
		counters = append(counters[1:], counters[0])
		majority, token := counters[:len(counters)/2+1], int64(0)
		for _, key := range majority {
			stored, _ := r.Get(t.Context(), key).Int64() // 0 after the loss
			token = max(token, stored+1)
		}
		for _, key := range majority {
			must(t, r.Set(t.Context(), key, token, 0).Err())
		}
		seen, err := strconv.Atoi(db.server[0]("SELECT use_document(1, %d, 'o%[1]d', 1)", token))
		return err == nil && db.server[0]("SELECT use_document(1, %d, 'o%[1]d', 2, '%d')", token, seen+1) != ""
	}
	for _, key := range counters {
		must(t, r.Set(t.Context(), key, 250_000, 0).Err())
	}
	before := addsOne()
	must(t, r.FlushAll(t.Context()).Err())
	if !before || addsOne() {
		t.Fatal("expected a fence that works until the loss")
	}
	repair := regexp.MustCompile(`highest token: (.*);\n-- Then send (\S+) TOKEN_COUNTER_KEY HIGHEST_TOKEN`).FindStringSubmatch(printed(t, "fence", "sql"))
	for _, key := range counters {
		must(t, r.Do(t.Context(), repair[2], key, db.server[0]("%s", repair[1])).Err())
	}
	if !addsOne() {
		t.Error("the fence is still stuck")
	}
	db.expect(t, "SELECT use_document(1, 250001, 'o250001', 3, 'stale')", "")
	db.expect(t, "SELECT body FROM fenced", "2")
}
