package hammer

import (
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/workloads"
)

// This file tests the hammer with random flags.

type dice struct{ *rand.Rand }

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

func oneOf[T any](d dice, all ...T) T { return all[d.IntN(len(all))] }

// between draws each order of magnitude equally often, with two digits.
func (d dice) between(least, most time.Duration) time.Duration {
	x := float64(least) * math.Pow(float64(most)/float64(least), d.Float64())
	unit := max(time.Millisecond, time.Duration(math.Pow(10, math.Floor(math.Log10(x))-1)))
	return min(max(time.Duration(x).Round(unit), least), most).Truncate(time.Millisecond)
}

var (
	correctLocks = []string{"single", "single", "redsync-single", "redislock", "sentinel", "sentinel", "sentinel", "redlock", "redlock", "redlock"}
	faultyLocks  = []string{"single-bare-del", "single-bare-expire", "single-set-then-expire", "single-mint-after", "single-mint-before"}
	// settingsOf has the settings that leave a lock correct.
	settingsOf = map[string][]string{
		"":               {"hardened", "stock", "watchdog=true", "context_timeout=true", "read_timeout=2s", "max_retries=-1", "restart_delay=auto"},
		"redsync-single": {"tries=1", "retry_delay=20ms"},
		"sentinel":       {"wait=1", "wait=2", "min_replicas=1"},
		"redlock":        {"tries=1", "tries=1:fail_fast=true", "nodes=3", "nodes=7", "retry_delay=20ms"},
	}
)

func drawLock(d dice) (name, text string) {
	name = oneOf(d, correctLocks...)
	if d.oneIn(6) {
		name = oneOf(d, faultyLocks...)
	}
	text = name
	if name == "single-bare-expire" { // only a renewal has its bug
		text += ":watchdog=true"
	}
	for range d.IntN(3) {
		setting := oneOf(d, slices.Concat(settingsOf[""], settingsOf[name])...)
		key, _, _ := strings.Cut(setting, "=")
		namesTheLibrary := name == "redislock" && !slices.Contains([]string{"hardened", "stock", "restart_delay"}, key)
		if !strings.Contains(text, ":"+key) && !namesTheLibrary {
			text += ":" + setting
		}
	}
	return name, text
}

// drawWork returns work that fits into a lease, or that sometimes or always outlasts it.
func drawWork(d dice, ttl time.Duration, renews bool) string {
	switch n := d.IntN(200); {
	case n == 0, renews && n < 60:
		return d.between(ttl, 2*ttl).String()
	case n < 100 && n >= 60:
		return "0s-" + d.between(ttl/4, 2*ttl).String()
	case n < 110 && n >= 100:
		return d.between(ttl/10, ttl*3/4).String() + "-" + d.between(ttl, 3*ttl/2).String()
	}
	return d.between(20*time.Millisecond, ttl*4/5).String()
}

// drawFlags returns the options of a seed, and the name of their lock.
func drawFlags(seed int64) (o request, name string) {
	d := dice{rand.New(rand.NewPCG(uint64(seed), 0))}
	name, text := drawLock(d)
	o = options(0, "", text)
	o.Seed.Value = seed
	o.TTL = given(d.between(time.Second, time.Minute))
	o.Work.Value = drawWork(d, o.TTL.Value, strings.Contains(text, "watchdog"))
	o.Rest.Value = oneOf(d, 0, o.Rest.Value, o.Rest.Value, d.between(10*time.Millisecond, o.TTL.Value), d.between(o.TTL.Value/10, o.TTL.Value))
	o.Workers.Value = oneOf(d, 2, 2, 3, 5, 5, 2+d.IntN(19))
	o.Persistence.Value = oneOf(d, "", "", "none", "snapshots", "everysec", "always")
	o.DownAfter = given(oneOf(d, 0, d.between(time.Second, 30*time.Second)))
	if d.oneIn(3) {
		o.Workload.Value = oneOf(d, workloads.Names()...)
	}
	if !d.oneIn(4) {
		o.Guards.Value = []string{"none"}
	}
	if !d.oneIn(30) {
		o.Faults.Value = drawFaults(d, text)
	}
	if d.oneIn(4) {
		o.Faults.Value = []string{plan.Random.Name}
		o.For = given(max(45*time.Second, 12*o.TTL.Value))
	}
	return o, name
}

func drawFaults(d dice, lock string) (names []string) {
	parsed, _ := parseLocks([]string{lock}, options(0, "").servers(tally.Settings{TTL: time.Second}))
	kinds := slices.DeleteFunc(catalogue.All(), func(k *catalogue.Fault) bool { return parsed != nil && !k.AppliesTo(parsed[0].target()) })
	for _, i := range d.Perm(len(kinds))[:1+d.IntN(3)] {
		names = append(names, kinds[i].Name)
	}
	if d.oneIn(40) {
		return []string{noFaults}
	}
	return names
}

func commandOf(o request) string {
	text := fmt.Sprintf("chaos hammer --on sim --seed %d --locks %s --ttl %s --work %s --rest %s --workers %d --workload %s --faults %s",
		o.Seed.Value, o.Locks.Value[0], o.TTL.Value, o.Work.Value, o.Rest.Value, o.Workers.Value, o.Workload.Value, strings.Join(o.Faults.Value, ","))
	if o.Persistence.Value != "" {
		text += " --persistence " + o.Persistence.Value
	}
	if o.DownAfter.Value != 0 {
		text += " --down-after " + o.DownAfter.Value.String()
	}
	if o.For.Value != 0 {
		text += " --for " + o.For.Value.String()
	}
	if o.Guards.Value != nil {
		text += " --guard " + strings.Join(o.Guards.Value, ",")
	}
	return text
}

var namesAFlag = regexp.MustCompile(`--(work|ttl|rest|workers|down-after|for)\b`)

// Promise: with random flags, hammer accuses no correct built-in lock.
func TestRandomFlags(t *testing.T) {
	testtier.In(t, testtier.Main, testtier.Hammer)
	draws := testtier.Size(testtier.Hammer, 6, testtier.Hammer.Count(t, "DRAWS", 2000))
	var inconclusive atomic.Int64
	t.Cleanup(func() {
		if n := int(inconclusive.Load()); n > max(1, draws/50) {
			t.Errorf("%d of %d draws left nothing to test", n, draws)
		}
	})
	for i := range int64(draws) {
		o, name := drawFlags(*firstSeed + i)
		t.Run(fmt.Sprint(o.Seed.Value), func(t *testing.T) {
			t.Parallel()
			t.Log(commandOf(o))
			c, dir := simulated(t, o, nil)
			defer func() {
				if t.Failed() {
					t.Log("\n" + said(t, c))
				}
			}()
			runs := savedRuns(t, dir)
			d := c.Describe()
			switch {
			case slices.Contains(faultyLocks, name):
				if slices.ContainsFunc(runs, bugOf[name]) && d.ExitCode == results.ExitExpected {
					t.Error("the bug was provoked, and the lock has passed")
				}
				return
			case d.ExitCode == results.ExitInconclusive && blamesAFlag(d):
				t.Log("nothing to test")
				inconclusive.Add(1)
			case d.ExitCode != results.ExitExpected && !hasOnlyBugsOfRedsync(c, runs):
				t.Errorf("exit code %d for a correct lock", d.ExitCode)
			}
			checkOutages(t, c)
			checkEvidence(t, c, dir)
			checkPage(t, dir)
		})
	}
}

// drawOrdinary returns settings as a team would type them, with all default faults.
func drawOrdinary(seed int64) request {
	d := dice{rand.New(rand.NewPCG(uint64(seed), 1))}
	o := options(0, "", oneOf(d, "single", "sentinel", "redlock"))
	o.Seed.Value, o.Guards.Value = seed, []string{"none"}
	o.TTL = given(oneOf(d, time.Second, time.Second, 2*time.Second, 5*time.Second, 10*time.Second, 30*time.Second))
	o.Work.Value = d.between(10*time.Millisecond, o.TTL.Value*6/10).String()
	o.Rest.Value = oneOf(d, o.Rest.Value, d.between(10*time.Millisecond, o.TTL.Value), o.TTL.Value)
	o.Workers.Value = oneOf(d, 2, 2, 3, 5, 8)
	o.DownAfter = given(oneOf(d, 0, 5*time.Second, 30*time.Second))
	if d.oneIn(3) {
		o.Workload.Value = oneOf(d, workloads.Names()...)
	}
	return o
}

func TestOrdinarySettingsGiveAResultInEveryRow(t *testing.T) {
	testtier.In(t, testtier.Main, testtier.Hammer)
	rareWorkers := options(0, "", "single")
	rareWorkers.Work.Value, rareWorkers.Rest.Value, rareWorkers.Workers.Value, rareWorkers.Guards.Value = "500ms", time.Second, 2, []string{"none"}
	all := []request{rareWorkers}
	for i := range int64(testtier.Size(testtier.Hammer, 1, testtier.Hammer.Count(t, "DRAWS", 100))) {
		all = append(all, drawOrdinary(*firstSeed+i))
	}
	for _, o := range all {
		t.Run(fmt.Sprint(o.Seed.Value), func(t *testing.T) {
			t.Parallel()
			if c, _ := simulated(t, o, nil); c.Describe().ExitCode != results.ExitExpected {
				t.Errorf("%s\n%s", commandOf(o), said(t, c))
			}
		})
	}
}

// hasOnlyBugsOfRedsync reports whether a call fails only because redsync did not wait for its own commands. With several
// tries, it then removes its own lock. With fail_fast, its clean-up can overtake its SET. Such a lock is not correct.
func hasOnlyBugsOfRedsync(c *hammered, runs []*history.History) bool {
	o := c.locks[0].Lock.Options
	mistakes := c.result.Locks()[0].Bugs()
	isOther := func(m tally.Bug) bool {
		showsIt := func(h *history.History) bool { return isBlockedByRefusedTries(h, (m.From+m.To)/2) }
		leavesKeys := o.FailFast && !o.CleanUp && m.Name == checker.Orphan && slices.ContainsFunc(runs, showsIt)
		removesLock := o.Tries > 1 && m.Known != ""
		return !leavesKeys && !removesLock
	}
	hasFailed := func(row *tally.Row) bool { p, _ := row.Failure(); return p != nil }
	return len(mistakes) > 0 && !slices.ContainsFunc(mistakes, isOther) && !slices.ContainsFunc(c.result.Rows, hasFailed)
}

// isBlockedByRefusedTries reports whether a majority of the servers has a key at a time that no worker ever got as a
// lock, and that is older than any reply could be.
func isBlockedByRefusedTries(h *history.History, at time.Duration) bool {
	last, granted := map[string]history.Event{}, map[string]bool{}
	for _, e := range h.Events {
		if e.Kind == history.Record && e.T <= at {
			last[e.Node] = e
		}
		if e.Kind == history.Return && e.Result == history.OK {
			granted[e.Owner] = true
		}
	}
	left := 0
	for _, e := range last {
		if e.Change.How == history.ChangeSet && !granted[e.Owner] && at-e.T > 100*time.Millisecond {
			left++
		}
	}
	return left >= h.Header.Quorum
}

// blamesAFlag reports whether each row without an answer names a flag, or else each kind of fault without one.
func blamesAFlag(d *results.Result) bool {
	return !slices.ContainsFunc(d.Checks, func(c results.Check) bool { return c.Status == results.Unanswered && !namesAFlag.MatchString(c.Words) })
}

func savedRuns(t *testing.T, dir string) (all []*history.History) {
	dirs, _ := filepath.Glob(filepath.Join(dir, "*.hammer", "*", "t*"))
	for _, dir := range dirs {
		h, err := history.Open(results.HistoryPath(dir))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, h)
	}
	return all
}

// bugOf finds in the record of the server whether the bug of a lock had its effect.
var bugOf = map[string]func(*history.History) bool{
	"single-bare-del":    changesForeignLock(history.ChangeDelete),
	"single-bare-expire": changesForeignLock(history.ChangeExtend),
	"single-set-then-expire": func(h *history.History) bool {
		var endless *history.Event
		for _, e := range h.Events {
			if endless != nil && e.T-endless.T > 3*h.Header.TTL+time.Minute {
				return true
			}
			if e.Change != nil && (e.Change.Until != 0 || e.Owner == "" || e.Change.How == history.ChangeDelete) {
				endless = nil
			} else if e.Change != nil {
				endless = &e
			}
		}
		return false
	},
	"single-mint-after":  tokenFalls,
	"single-mint-before": tokenFalls,
}

func changesForeignLock(how string) func(*history.History) bool {
	return func(h *history.History) bool {
		var set history.Event
		for _, e := range h.Events {
			switch {
			case e.Change == nil:
			case e.Change.How == history.ChangeSet:
				set = e
			case e.Change.How == how && e.Host != "" && e.Host != set.Host && e.Owner == set.Owner && e.T < set.Change.Until:
				return true
			}
		}
		return false
	}
}

// tokenFalls looks only at the time before a server can have lost its counter. Tokens of acquires that overlap have no order.
func tokenFalls(h *history.History) bool {
	var highest int64
	atCall := map[int64]int64{}
	for _, e := range h.Events {
		switch {
		case e.Fault != nil && slices.Contains(e.Fault.Effects, history.EndsNode):
			return false
		case e.Kind == history.Call:
			atCall[e.Op] = highest
		case e.Kind != history.Return || e.Do != history.Acquire || e.Result != history.OK:
		case e.Token < atCall[e.Op]:
			return true
		default:
			highest = max(highest, e.Token)
		}
	}
	return false
}

// checkOutages compares each cell of a fault of a server with what must hold. The holder may rest through a short
// outage, and is half of two workers.
func checkOutages(t *testing.T, c *hammered) {
	l := c.result.Locks()[0]
	for _, k := range c.result.Kinds() {
		tries := l.Cell(k).Where(func(x tally.Trial) bool { return x.Hold == trial.Usual && x.Work != trial.Untested && !x.StuckFence })
		if len(tries) == 0 || len(l.Cell(k).Where(func(x tally.Trial) bool { return x.StuckFence })) > 0 {
			continue
		}
		hasOneServer, work := l.Machines == 1, tries.WorstWork()
		takesTheServer := k == catalogue.Crash || k == catalogue.ServerPause
		switch {
		case hasOneServer && takesTheServer && tries.With(trial.Down).N()+tries.With(trial.Broke).N() != tries.N():
			t.Errorf("%s of the only server is %s", k.Name, work)
		case hasOneServer && k == catalogue.Partition && work != trial.Down:
			t.Errorf("a split leaves one worker with the only server, but the work is %s", work)
		case k == catalogue.Delay && l.Voters == 0 && work == trial.Down:
			t.Errorf("a slow server answers each request, but the work is down for %s", tries.Longest())
		case takesTheServer && slices.ContainsFunc(tries, func(x tally.Trials) bool { return slices.Min(x.Outages) < (l.DownAfter-tolerance.Grace)/2 }):
			t.Errorf("%s: a failover is shorter than the down-after of %s: %+v", k.Name, l.DownAfter, tries)
		case k == catalogue.Restart && hasOneServer && tries.Longest() < (c.locks[0].Setup.RestartDelay-tolerance.Grace)/2:
			t.Errorf("the only server stayed down for %s, but the outage is %s", c.locks[0].Setup.RestartDelay, tries.Longest())
		}
	}
}

func TestExploreIsOfferedOnlyIfItHasTheServers(t *testing.T) {
	const plain = "./chaos explore --lock ./my-lock"
	for nodes, want := range map[string]string{
		"1": plain, "managed": plain, "3": plain + " --nodes 3", "postgres": plain + " --nodes postgres", "sentinel": "", "cluster": "", "zookeeper": "",
	} {
		all, err := parseLocks([]string{"./my-lock:nodes=" + nodes}, experiment.Servers{TTL: experiment.Given(2 * time.Second), DownAfter: experiment.Given(time.Second)})
		if err != nil {
			t.Fatal(err)
		}
		if got := exploreCommand(all[0]); got != want {
			t.Errorf("--nodes %s: %q, expected %q", nodes, got, want)
		}
	}
}
