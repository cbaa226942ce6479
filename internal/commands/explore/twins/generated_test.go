package twins

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/simulated"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/golden"
)

// No situation shows these bugs. The golden file has each cause with its shrunk caller.
func TestGeneratedCallersFindAndShrink(t *testing.T) {
	oneOwner := counting("one-owner", history.Abilities{Threads: true})
	oneOwner.perHost = true

	anyRelease := counterSemaphore
	anyRelease.name, anyRelease.can.ReleaseTwice = "any-release", true
	anyRelease.release = "local again = call('SET', key .. me, 1, 'GET') " + strings.Replace(counterSemaphore.release, "== 0 then", "== 0 and not again then", 1)

	oneName := named("polling")
	oneName.name, oneName.can = "one-name", history.Abilities{Names: true}
	oneName.take = "call('SET', me:sub(1, 2), key) " + setNX
	oneName.release = "key = call('GET', me:sub(1, 2)) " + ifOwner + remove

	var text bytes.Buffer
	for _, d := range []design{oneOwner, anyRelease, oneName, named("readers")} {
		subject, err := search.NewSubject(locks.Add(d.system()), stepping.Subject{Options: map[string]any{"max_retries": -1}})
		if err != nil {
			t.Fatal(err)
		}
		runner := simulated.Runner{Subject: subject, Bubble: func(f func()) { vtime.Bubble(t, f) }}
		r, err := search.Search{Subject: subject, Runner: runner, Depth: 1, Callers: true, Only: []string{"callers"}}.Run(t.Context())
		if err != nil || len(r.Faults()) == 0 {
			t.Fatalf("%s: %s, %v", d.name, r.Answer(), err)
		}
		c := r.Faults()[0]
		fmt.Fprintf(&text, "%s: %s\ncalls: %s\n%s\n", d.name, c.Cause, c.Calls, story(t, c.History))
	}
	golden.Check(t, "testdata/generated.txt", text.String())
}

// impatient waits for a twentieth of the lease, and reports a timeout as a refusal.
type impatient struct{ client }

func (c impatient) Acquire(ctx context.Context) (*locks.Grant, error) {
	began := time.Now()
	g, err := c.client.Acquire(ctx)
	if err == nil && time.Since(began) > c.TTL/20 {
		_ = g.Release(ctx)
		return nil, &locks.Error{Kind: locks.ErrRefused, Definite: true}
	}
	return g, err
}

// A slow link delays replies for longer than impatient and redsync wait. So their acquires may fail on it.
func TestShortTimeoutIsNoWedge(t *testing.T) {
	refuses := locks.Add(locks.System{Name: "impatient", Nodes: 1, New: locks.Constructor(func(c locks.Config) (locks.Locker, error) {
		return impatient{client{named("polling"), c}}, nil
	})})
	t.Run("refusal", func(t *testing.T) { expectNoWedgeOnSlowLink(t, refuses, nil) })
	t.Run("error", func(t *testing.T) {
		expectNoWedgeOnSlowLink(t, "redsync-single", map[string]any{"context_timeout": true})
	})
}

func expectNoWedgeOnSlowLink(t *testing.T, lock string, options map[string]any) {
	subject, err := search.NewSubject(lock, stepping.Subject{Options: options})
	if err != nil {
		t.Fatal(err)
	}
	runner := simulated.Runner{Subject: subject, Bubble: func(f func()) { vtime.Bubble(t, f) }}
	r, err := search.Search{Subject: subject, Runner: runner, Depth: 1, Callers: true, Only: []string{"slow"}}.Run(t.Context())
	if err != nil || r.Callers.Ran <= r.Callers.Programs || r.Callers.Unclear > 0 {
		t.Fatalf("%s %s, %v", r.Answer(), r.Notes(), err)
	}
	for _, c := range r.Faults() {
		if c.Finding == checker.Wedge || c.Finding == checker.Lockout {
			t.Errorf("%s in %s", c.Cause, c.Calls)
		}
	}
}
