package hammer

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/checker"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/sim"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/workloads/workload"
)

const onlyTheKeySurvives = "added twice added twice added twice ok"

func TestOnlyAnIdempotencyKeySurvivesALostReply(t *testing.T) {
	t.Parallel()
	c, _ := simulated(t, options(0, "db-lost-reply", "single", "redlock"), nil)
	expect(t, c, 0, "loses a reply "+onlyTheKeySurvives, "Protect the data with compare-and-set and an idempotency key",
		"Not tested: faults of the lock, db-restart, db-failover and side effects")
	if text := said(t, c); len(c.result.Locks()) != 1 || strings.Contains(text, "mutual exclusion held") || strings.Contains(text, "No fault was injected") {
		t.Errorf("expected one lock, and no word on mutual exclusion:\n%s", text)
	}
	for _, row := range c.result.Rows {
		x := row.Jobs[catalogue.LostReply.Name]
		if x.Retried != 1 || x.AreDamaged() != (x.Data == checker.NotLinearizable) || row.Wrong != nil {
			t.Errorf("%s: %+v, %v", row.Guard, x, row.Wrong)
		}
	}
	page := written(t, c, "html", "")
	if d := c.Describe(); d.Answer != "After faults of its database, our test counter added 3 jobs twice." || !strings.Contains(d.Checks[0].Words, "1 job twice") {
		t.Errorf("the summary hides the damage: %s %+v", d.Answer, d.Checks[0])
	}
	for _, words := range []string{"A lock does not prevent a repeated job", `href="#db-lost-reply-guard-1"`, `id="db-lost-reply-guard-1"`, "did one job twice"} {
		if !strings.Contains(page, words) {
			t.Errorf("the page lacks %q", words)
		}
	}
}

func TestOneLockGetsTheFaultsOfTheDatabase(t *testing.T) {
	t.Parallel()
	c, _ := simulated(t, options(0, "pause,db-lost-reply", "single", "redlock"), nil)
	expect(t, c, 0, "with compare-and-set 0 0 with an idempotency key 0 -", "loses a reply "+onlyTheKeySurvives, "They ran with one Redis.", "survived every fault that ran")
	for _, row := range c.result.Rows {
		if (row.Jobs != nil) != (row.Lock == "one Redis") || row.Guarded && row.Data != checker.Linearizable {
			t.Errorf("%s, %s: %v, and Porcupine says %q", row.Lock, row.Guard, row.Jobs, row.Data)
		}
	}
}

func TestNoGuardIsAdvisedThatAddedAJobTwice(t *testing.T) {
	t.Parallel()
	o := options(0, "pause,db-lost-reply", "single")
	o.Guards.Value = []string{"none", "version"}
	c, _ := simulated(t, o, nil)
	expect(t, c, 0, "No guard in this test survived a lost reply of the database")
	if text := said(t, c); strings.Contains(text, "Protect the data") {
		t.Error(text)
	}
}

func TestAKeyThatMetNoFaultOfTheDatabaseSaysSo(t *testing.T) {
	t.Parallel()
	o := options(5*time.Second, "pause", "single")
	o.Guards.Value = []string{workload.IdempotencyKey}
	c, _ := simulated(t, o, nil)
	expect(t, c, 0, "Not tested: db-lost-reply, db-restart, db-failover and side effects")
}

func TestTheDefaultTestOfTheCounterHasALostReply(t *testing.T) {
	for _, c := range []struct {
		workload, faults string
		has              bool
	}{{"counter", "", true}, {"payment", "", false}, {"counter", "random", false}} {
		o := options(0, c.faults, "single")
		o.Workload.Value = c.workload
		p, err := newPlan(o)
		if err != nil {
			t.Fatal(err)
		}
		hasKey := slices.Contains(p.locks[0].guards, workload.IdempotencyKey)
		if slices.Contains(p.kinds, catalogue.LostReply) != c.has || hasKey != c.has || p.settings.Resource != "" {
			t.Errorf("%+v: %v with %v on %q", c, catalogue.Names(p.kinds), p.locks[0].guards, p.settings.Resource)
		}
	}
}

// Each fault of the lock combines with a lost reply. The lock's cell stays that of the fault alone.
func TestALostReplyCombinesWithEachFault(t *testing.T) {
	testtier.In(t, testtier.Main)
	for i, k := range catalogue.All() {
		lock := []string{"single", "redlock", "sentinel"}[i%3]
		if k.Of != nil || k.Moves || k == catalogue.MoveSlot {
			continue
		}
		if k == catalogue.LaggingCrash || k == catalogue.PlannedFailover {
			lock = "sentinel"
		}
		t.Run(k.Name, func(t *testing.T) {
			t.Parallel()
			o := options(0, k.Name+"+db-lost-reply", lock)
			o.Guards.Value = []string{"version", workload.IdempotencyKey}
			c, _ := simulated(t, o, nil)
			expect(t, c, 0, "Jobs after "+k.Name+" + db-lost-reply with compare-and-set added twice with an idempotency key ok")
		})
	}
}

// newIDs sabotages an idempotency key: each retry arrives with a new id.
type newIDs struct{ risingTokens }

func (c newIDs) Client(host, node string) *redis.Client {
	client := c.Cluster.Client(host, node)
	client.AddHook(c)
	return client
}

func (c newIDs) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if args := cmd.Args(); strings.HasPrefix(cmd.Name(), "eval") {
			*c.last++
			args[len(args)-1] = *c.last
		}
		return next(ctx, cmd)
	}
}

// Promise: hammer exits with 1 if a guard breaks its claim.
func TestASabotagedIdempotencyKeyFails(t *testing.T) {
	t.Parallel()
	for _, faults := range []string{"db-lost-reply", "pause+db-lost-reply"} {
		o := options(0, faults, "single")
		o.Guards.Value = []string{workload.IdempotencyKey}
		c, _ := simulated(t, o, func(c *sim.Cluster, _ cluster.Spec) runner.Cluster { return newIDs{risingTokens{c, new(int64)}} })
		expect(t, c, results.ExitUnexpected, "did one job twice", "Do not rely on compare-and-set and an idempotency key")
	}
}

// answersAll is a cluster whose links to the resource hold nothing back.
type answersAll struct{ *sim.Cluster }

type openLink struct{ cluster.Link }

func (openLink) Apply(context.Context, string, cluster.Rule) error { return nil }

func (c answersAll) Link(host, node string) cluster.Link { return openLink{c.Cluster.Link(host, node)} }

func TestAGuardThatMetNoRetryIsUntested(t *testing.T) {
	t.Parallel()
	c, _ := simulated(t, options(0, "db-lost-reply", "single"), func(c *sim.Cluster, _ cluster.Spec) runner.Cluster { return answersAll{c} })
	expect(t, c, results.ExitInconclusive, "loses a reply untested untested untested untested", "the database answered no write", "gives no advice")
}

func TestClaims(t *testing.T) {
	for fault, want := range map[string]string{
		"pause": "fence-read version idempotency-key", "db-lost-reply": "idempotency-key", "db-restart": "idempotency-key",
		"db-sync-failover": "idempotency-key", "db-failover": "", "pause+db-restart": "idempotency-key", "pause+db-failover": "",
	} {
		guards := slices.DeleteFunc([]string{"none", "fence-read", "version", "idempotency-key"}, func(guard string) bool {
			return !catalogue.Find(fault).IsClaimedBy(tally.GuardOf("counter", guard))
		})
		if got := strings.Join(guards, " "); got != want {
			t.Errorf("%s is claimed by %q, expected %q", fault, got, want)
		}
	}
}

func TestWrongSettingsOfTheDatabase(t *testing.T) {
	for want, c := range map[string]struct{ faults, resource, world, workload string }{
		"--faults db-restart: it needs a real PostgreSQL":         {"db-restart", "", scenario.Simulation, "counter"},
		"--faults pause+db-failover: it needs a real PostgreSQL":  {"pause+db-failover", "", scenario.Remote, "counter"},
		"--resource redis: db-failover needs postgres":            {"db-failover", "redis", scenario.Local, "counter"},
		"--resource postgres: a real PostgreSQL cannot run":       {"pause", "postgres", scenario.Simulation, "counter"},
		`--resource "postgress", did you mean postgres`:           {"pause", "postgress", scenario.Local, "counter"},
		"--faults db-lost-reply: it needs the workload counter":   {"db-lost-reply", "", scenario.Local, "payment"},
		"--faults db-lost-reply+db-restart: db-lost-reply and db": {"db-lost-reply+db-restart", "", scenario.Local, "counter"},
	} {
		o := options(0, c.faults, "single")
		o.Resource, o.World.Value, o.Workload.Value = given(c.resource), c.world, c.workload
		if _, err := planOf(o); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("expected %s, got %v", want, err)
		}
	}
}

func TestTheSecondTableOnPostgreSQL(t *testing.T) {
	testtier.In(t, testtier.Main)
	testtier.Needs(t, testtier.Postgres)
	t.Parallel()
	machine, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer machine.Close()
	o := options(0, "db-lost-reply,db-restart,db-failover", "single")
	o.World.Value, o.Workers.Value, o.Guards.Value, o.TTL = scenario.Local, 2, []string{"version", workload.IdempotencyKey}, given(4*time.Second)
	c, _ := call(t, o, func(b *runner.Batch) { b.World = runner.WorldOf(machine.Up) })
	expect(t, c, 0, "in PostgreSQL", "loses a reply added twice ok restarts added twice ok fails over", "jobs lost synchronously added twice ok", "Use synchronous replication, which lost none")
}
