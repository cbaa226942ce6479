package app

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/witness"
)

func sentAt(at time.Time, words ...string) *command {
	c := (&keySpec{}).parse(bytes.Fields([]byte(strings.Join(words, " "))))
	c.sent, c.front = at, &redisFront{}
	return c
}

// The wait of an owner lasts from its first refused attempt until it has the lock.
func TestWait(t *testing.T) {
	trial := newObserver(nil, 1, nil)
	start := time.Now().Add(-time.Minute)
	try := func(owner string, after time.Duration, before, now string) {
		c := sentAt(start.Add(after), "SET", "lock", owner, "NX")
		look := func(owner string) witness.Look { return witness.Look{Held: true, Value: owner, Marks: []string{owner}} }
		if before == "" {
			trial.observe(c, lockKey{name: "lock", copy: "lock"}, witness.Look{}, look(now))
		} else {
			trial.observe(c, lockKey{name: "lock", copy: "lock"}, look(before), look(now))
		}
	}
	try("a", 0, "", "a")
	try("b", 10*time.Second, "a", "a")
	try("b", 20*time.Second, "a", "a")
	try("b", 30*time.Second, "", "b")
	longest := time.Since(start) - 10*time.Second
	if a, b := trial.Holds[0].Wait, trial.Holds[1].Wait; a != 0 || b < 50*time.Second || b > longest {
		t.Errorf("client a waited for %v, expected 0; client b waited for %v, expected 50s", a, b)
	}
}

// An owner whose answer was lost keeps a lock without a TTL for ever.
func TestLostAnswerWithoutTTL(t *testing.T) {
	for _, lease := range []time.Duration{0, time.Minute} {
		trial := newExperiment(newObserver(nil, 1, nil), LostAnswer)
		c := sentAt(time.Now(), "SET", "lock", "a", "NX")
		trial.observe(c, lockKey{name: "lock", copy: "lock"}, witness.Look{}, witness.Look{Held: true, Value: "a", Marks: []string{"a"}, Left: lease})
		trial.Holds[0].ghost = true
		if !trial.mayBeStale("lock") {
			t.Errorf("TTL %v: no write counts as stale", lease)
		}
	}
}

// The server replies to two clients one after the other, but the second reply can arrive first.
func TestReplyOrder(t *testing.T) {
	const script = "release"
	set := func(owner string) *command {
		return sentAt(time.Time{}, "SET", "lock", owner, "NX")
	}
	free := func(owner string) *command {
		return sentAt(time.Time{}, "EVALSHA", script, "1", "lock", owner)
	}
	look := func(owner string) witness.Look {
		if owner == "" {
			return witness.Look{}
		}
		return witness.Look{Held: true, Ends: true, Left: time.Second, Value: owner, Marks: []string{owner}}
	}
	// A step sends a command or receives its reply. A reply has the owners of the key before and
	// after the command, as before>after.
	for name, test := range map[string]struct{ steps, want string }{
		"in order":              {"set a; a >a; free a; freed a>; set b; b >b; free b; freed b>", "a released; b released"},
		"release after set":     {"set a; a >a; set b; free a; b >b; freed a>; free b; freed b>", "a released; b released"},
		"release after refusal": {"set a; a >a; set b; free a; freed a>; b a>a", "a released"},
		"old refusal":           {"set a; set b; a >a; b a>a; free a; freed a>", "a released"},
		"old empty release":     {"free b; set a; a >a; freed >", "a never released"},
		"too late":              {"set a; a >a; set b; b >b; free a; freed b>b; free b; freed b>", "a removed by somebody else, late; b released"},
		"no release":            {"set a; a >a; set b; b >b; free b; freed b>", "a removed by somebody else; b released"},
	} {
		t.Run(name, func(t *testing.T) {
			trial := newObserver(nil, 1, nil)
			sent := map[string]*command{}
			for step := range strings.SplitSeq(test.steps, "; ") {
				what, rest, _ := strings.Cut(step, " ")
				before, after, seen := strings.Cut(rest, ">")
				switch {
				case what == "set":
					sent[rest] = set(rest)
					sent[rest].sent = time.Now()
				case what == "free":
					sent["freed"] = free(rest)
					sent["freed"].sent = time.Now()
				case seen:
					trial.observe(sent[what], lockKey{name: "lock", copy: "lock"}, look(before), look(after))
				}
			}
			var got []string
			for _, h := range trial.Holds {
				text := fmt.Sprint(h.Owner, " ", h.End)
				if h.Late {
					text += ", late"
				}
				got = append(got, text)
			}
			if all := strings.Join(got, "; "); all != test.want {
				t.Errorf("%q, want %q", all, test.want)
			}
		})
	}
}

// A Redlock may use one value for all its tries. A failed try can reach the quorum with keys that an
// earlier one left behind. The try that succeeds is then another hold.
func TestSameOwnerAgain(t *testing.T) {
	trial := newObserver(nil, 3, nil)
	key, nodes := lockKey{name: "lock", copy: "lock"}, []*redisFront{{node: 0}, {node: 1}, {node: 2}, {node: 3}, {node: 4}}
	free, taken := witness.Look{}, witness.Look{Held: true, Ends: true, Left: time.Minute, Value: "a", Marks: []string{"a"}}
	send := func(before, after witness.Look, words string, to ...int) {
		for _, node := range to {
			c := sentAt(time.Now(), words)
			c.front = nodes[node]
			trial.observe(c, key, before, after)
		}
	}
	const set, release = "SET lock a NX", "EVALSHA release 1 lock a"
	send(free, taken, set, 0, 1, 2)
	send(taken, free, release, 0, 1) // node 2 keeps its key
	between := time.Now()
	send(free, taken, set, 0, 1, 3)
	during := time.Now()
	send(taken, free, release, 0, 1, 2, 3)
	if len(trial.Holds) != 2 || trial.Holds[0] == trial.Holds[1] {
		t.Fatalf("%d holds, want two different ones", len(trial.Holds))
	}
	for at, want := range map[time.Time]bool{between: false, during: true} {
		if got := held(trial.Holds, &Write{Came: at}); got != want {
			t.Errorf("held at %v: %v, in %+v and %+v", at, got, *trial.Holds[0], *trial.Holds[1])
		}
	}
	if open := trial.lock("lock").open; len(open) > 0 {
		t.Errorf("a hold stays open: %+v", *open[0])
	}
}

// A key that is incremented is not a lock, in whatever order the replies arrive.
func TestRaisedNumber(t *testing.T) {
	look := func(n string) witness.Look { return witness.Look{Held: true, Value: n, Marks: []string{n}} }
	set := sentAt(time.Time{}, "SETNX", "rate", "0")
	raise := sentAt(time.Time{}, "INCRBY", "rate", "1")
	for _, replies := range [][][2]string{{{"0", "1"}, {"1", "2"}}, {{"1", "2"}, {"0", "1"}}} {
		trial := newObserver(nil, 1, nil)
		key := lockKey{name: "rate", copy: "rate"}
		trial.observe(set, key, witness.Look{}, look("0"))
		for _, r := range replies {
			trial.observe(raise, key, look(r[0]), look(r[1]))
		}
		if !trial.lock("rate").shared {
			t.Errorf("%q: the key counts as a lock", replies)
		}
	}
}

// A lock that always expires before its release is found, because its owners still try to release
// it. The history of a lock without a TTL can be judged, too.
func TestUnusualTTLs(t *testing.T) {
	play := func(lease time.Duration) *Trial {
		trial := newObserver(nil, 1, nil)
		start := time.Now()
		for i := range 3 {
			owner, sent := fmt.Sprint("owner", i), start.Add(time.Duration(i)*time.Second)
			free, held := witness.Look{}, witness.Look{Held: true, Value: owner, Marks: []string{owner}, Left: lease}
			trial.observe(sentAt(sent, "SET", "lock", owner, "NX"), lockKey{name: "lock", copy: "lock"}, free, held)
			before := held
			if lease > 0 {
				time.Sleep(2 * lease)
				before = free
			}
			trial.observe(sentAt(sent, "EVAL", "release", "1", "lock", owner), lockKey{name: "lock", copy: "lock"}, before, free)
		}
		return trial.snapshot()
	}
	short := learn([]*Trial{play(time.Millisecond)})
	if len(short.Locks) != 1 {
		t.Error("the lock with a short TTL is not found")
	}
	endless := play(0)
	r := &Result{Trial: endless}
	h := r.History("lock")
	if h == nil || h.Header.TTL == 0 {
		t.Errorf("the history has no TTL: %+v", h)
	}
}

// A hold that lasts longer than its TTL, because a watchdog renews it, must not look short.
func TestRenewedLease(t *testing.T) {
	trial, key := newObserver(nil, 1, nil), lockKey{name: "lock", copy: "lock"}
	fresh, used := ownedBy("me"), ownedBy("me")
	fresh.Left, fresh.Ends, used.Left, used.Ends = 30*time.Second, true, 20*time.Second, true
	trial.observe(sentAt(time.Now(), "SET", "lock", "me", "NX"), key, witness.Look{}, fresh)
	trial.observe(sentAt(time.Now(), "EVAL", "renew", "1", "lock", "me"), key, used, fresh)
	trial.observe(sentAt(trial.Holds[0].From.Add(35*time.Second), "EVAL", "release", "1", "lock", "me"), key, fresh, witness.Look{})
	trial.Holds[0].Until = trial.Holds[0].To.Add(25 * time.Second)
	var out bytes.Buffer
	show(&out, 0, learn([]*Trial{trial.snapshot()}).list(""))
	if want := "1 of 1 holds were renewed. The longest took 35s, which is 117% of the TTL. At most 33% of a lease"; !strings.Contains(out.String(), want) {
		t.Error(&out)
	}
}

// Symfony takes a lock for five minutes, and then sets the TTL that the application has asked for.
func TestShortenedLease(t *testing.T) {
	trial, key := newObserver(nil, 1, nil), lockKey{name: "lock", copy: "lock"}
	long, short := ownedBy("me"), ownedBy("me")
	long.Left, long.Ends, short.Left, short.Ends = 10*time.Hour, true, time.Hour, true
	trial.observe(sentAt(time.Now(), "SET", "lock", "me", "NX"), key, witness.Look{}, long)
	trial.observe(sentAt(time.Now(), "EVAL", "refresh", "1", "lock", "me"), key, long, short)
	trial.observe(sentAt(time.Now(), "EVAL", "release", "1", "lock", "me"), key, short, witness.Look{})
	if use := learn([]*Trial{trial.snapshot()}).Locks["lock"].Use; use.Lease != time.Hour || use.Longest > 0.5 {
		t.Errorf("%+v", use)
	}
}
