package checker

import (
	"fmt"
	"testing"
	"time"

	"lockchaos/internal/history"
)

// rounds returns a history of about n events in which three hosts take turns.
func rounds(n int) *history.History {
	h := &history.History{Complete: true, Header: history.Header{
		Format: history.Format, Version: history.Version, World: "sim", TTL: 300 * time.Millisecond, Quorum: 1, Workload: "counter",
		Guard: "fence", Discipline: history.ChecksLease,
	}}
	add := func(e history.Event) {
		e.Seq = int64(len(h.Events)) + 1
		e.T = time.Duration(e.Seq) * 100 * time.Microsecond
		h.Events = append(h.Events, e)
	}
	var op, value int64
	do := func(host string, d history.Do, grant, v, token int64) int64 {
		op++
		if d == history.Release {
			add(history.Event{Kind: history.Record, Node: "n1", Lock: "lock", Owner: fmt.Sprint(grant), Host: host, Change: &history.Change{How: history.ChangeDelete}})
		}
		e := history.Event{Kind: history.Call, Do: d, Host: host, Lock: "lock", Op: op, Grant: grant}
		add(e)
		e.Kind, e.Result, e.Value, e.Token, e.Validity = history.Return, history.OK, v, token, 290*time.Millisecond
		if d == history.Acquire {
			e.Grant, e.Owner = op, fmt.Sprint(op)
			until := h.Events[len(h.Events)-1].T + 300*time.Millisecond
			add(history.Event{Kind: history.Record, Node: "n1", Lock: "lock", Owner: e.Owner, Host: host, Change: &history.Change{How: history.ChangeSet, Until: until}})
		}
		add(e)
		return op
	}
	var ledger []history.Event
	for len(h.Events)+len(ledger)+3 < n {
		host := fmt.Sprintf("w%d", value%3+1)
		g := do(host, history.Acquire, 0, 0, value+1)
		do(host, history.Read, g, value, 0)
		do(host, history.Check, g, 0, 0)
		w := do(host, history.Write, g, value+1, 0)
		ledger = append(ledger, history.Event{Kind: history.Ledger, Do: history.Write, Host: host, Op: w, Grant: g,
			Before: value, Value: value + 1, Result: history.OK})
		do(host, history.Release, g, 0, 0)
		value++
	}
	for _, e := range ledger {
		add(e)
	}
	add(history.Event{Kind: history.Final, Value: value})
	add(history.Event{Kind: history.End})
	return h
}

// BenchmarkJudge judges a whole history of 100,000 events.
func BenchmarkJudge(b *testing.B) {
	h := rounds(100_000)
	for b.Loop() {
		if v, err := Judge(h); err != nil || v.Outcome != Safe {
			b.Fatal(v, err)
		}
	}
}

// BenchmarkJudgeBroken judges a history of 100,000 events in which every acquire succeeds, although no
// host ever releases the lock.
func BenchmarkJudgeBroken(b *testing.B) {
	h := rounds(100_000)
	h.Header.Discipline, h.Header.Guard = history.Trusting, "none"
	for i := range h.Events {
		if e := &h.Events[i]; e.Do == history.Release {
			e.Do = history.Check
		}
	}
	for b.Loop() {
		if v, err := Judge(h); err != nil || v.Outcome != Violated {
			b.Fatal(v, err)
		}
	}
}
