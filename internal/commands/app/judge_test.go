package app

import (
	"testing"
	"time"

	"lockchaos/internal/commands/app/verdict"
)

// A test fails with a conflict after a late write. That is damage only if the write took effect.
func TestConflictAfterLateWrite(t *testing.T) {
	for _, c := range []struct {
		write Write
		want  Verdict
	}{
		{Write{Text: "UPDATE t SET n = ?"}, NotFenced},
		{Write{Text: `WITH "select" AS (SELECT max(n) FROM t) INSERT INTO t (n) SELECT ?`}, NotFenced},
		{Write{Text: "POST /charges", service: "VENDOR"}, NotFenced},
		{Write{Text: "SET stock", key: "stock"}, NotFenced},
		{Write{Text: "WITH u AS (UPDATE t SET n = ? WHERE (n = ?) RETURNING n) SELECT count(*) FROM u"}, NoAnswer},
		{Write{Text: "SELECT swap(?, ?) FROM t FOR UPDATE"}, NoAnswer},
		{Write{Text: "CALL swap(?, ?)"}, NoAnswer},
		{Write{Text: "DB: UPDATE t SET n = * WHERE n = *", service: "DB", opaque: true}, NoAnswer},
	} {
		now, w := time.Now(), &c.write
		w.Stale, w.Accepted, w.locks = true, now, []string{"lock"}
		r := &Result{Trial: newTrial(&Knowledge{conceal: true}), Failed: true, Output: "StaleObjectError: conflict"}
		r.Writes, r.Holds = []*Write{w}, []*Hold{{Key: "lock", End: Taken, From: now, Lease: time.Second}, {Key: "lock", From: now.Add(time.Second), Lease: time.Second}}
		r.Fault = Expire
		kind := &Kind{}
		kind.Pattern, kind.Holds = "lock", r.Holds
		if got := judge(r.see(kind)); got.Verdict != c.want {
			t.Errorf("%s: %s (%s), want %s", w.Text, got.Verdict, got.Advice, c.want)
		}
	}
}

// One late write is refused, and the other is accepted. No test fails, but nothing shows that the accepted
// write is harmless.
func TestAcceptedLateWriteIsNotFenced(t *testing.T) {
	for _, accepted := range []Write{
		{Text: "INCR sales", key: "sales"},
		{Text: "RPUSH mails", key: "mails"},
		{Text: "INSERT INTO charges VALUES (?)"},
		{Text: "UPDATE t SET n = n + ? WHERE id = ?"},
	} {
		for _, fault := range []Fault{NoLock, Expire, SlowAcquire} {
			for _, failed := range []bool{false, true} {
				s := sighting{Fault: fault, Failed: failed, Hits: 1, Together: 1, Guards: 2, Expires: true, Late: []lateWrite{
					{Text: "UPDATE t SET n = ? WHERE n = ?", Fate: verdict.Refused},
					{Text: accepted.Text, Fate: verdict.Accepted, OnlyAdds: accepted.onlyAdds()},
				}}
				a := judge(s)
				alone := a.Verdict
				if a.useNoLockResult(Answer{Verdict: Fenced}); alone == Fenced || a.Verdict == Fenced {
					t.Errorf("%s, %s, failed: %t: %s, and %s after a fenced run without the lock", accepted.Text, fault, failed, alone, a.Verdict)
				}
			}
		}
	}
}
