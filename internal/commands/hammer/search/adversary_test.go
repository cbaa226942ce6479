package search

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

var (
	adversarySeed  = flag.Int64("adversary-seed", 0, "its first seed")
	adversaryRow   = flag.String("adversary-row", "", "the beginning of the names of its rows")
	adversaryLocks = flag.String("adversary-locks", strings.Join(experiment.For(experiment.Versus).Locks.Value, ","), "its columns")
)

// attack is a kind of trouble that the adversary draws. row is the row that must say YES if it breaks a lock.
type attack struct {
	row   string
	kinds []string
	// shape makes the drawn faults those of the row. It returns false if the lock cannot get them.
	shape func(*draft, Free) bool
}

func (a attack) String() string { return strings.Join(a.kinds, "+") + " as " + cmp.Or(a.row, "no row") }

// attacks has each kind of fault of the simulation. One that no row has must break nothing.
func attacks() []attack {
	last := func(d *draft) *faults.Spec { return &d.Faults[len(d.Faults)-1] }
	empty := func(d *draft, _ Free) bool {
		d.Nodes.Persistence = cluster.PersistNone
		return true
	}
	staysDown := func(d *draft, free Free) bool {
		last(d).For = max(last(d).For, locks.Duration(free.Times.TTL+free.Times.Failover))
		return true
	}
	minority := func(d *draft, free Free) bool {
		cut := &d.Faults[0]
		if free.Sentinels != nil {
			cut.Hosts, cut.Nodes = free.Servers[len(free.Servers)-1:], free.Servers[:1]
		}
		cut.Nodes = cut.Nodes[:min(len(cut.Nodes), (len(free.Servers)-1)/2)]
		return len(cut.Nodes) > 0
	}
	all := []attack{
		{"dies", []string{"crash-node"}, staysDown},
		{"dies-unreplicated", []string{"cut-replication", "crash-node"}, staysDown},
		{"planned-failover", []string{"failover"}, func(d *draft, _ Free) bool {
			last(d).How = map[bool]string{false: "command", true: "handover"}[d.lock.Setup.PauseWrites]
			return true
		}},
		{"restarts", []string{"restart-node"}, nil},
		{"restarts-empty", []string{"restart-node"}, empty},
		{"loses-power", []string{"power-loss"}, func(d *draft, free Free) bool {
			last(d).For = locks.Duration(free.Time(600 * time.Millisecond))
			return d.lock.Setup.RestartDelay == 0 // this fault starts the server at once
		}},
		{"evicts", []string{"evict"}, func(d *draft, _ Free) bool { return !d.lock.Setup.NoEviction }},
		{"flushed", []string{"flush"}, nil},
		{"hangs", []string{"pause-node"}, nil},
		{"slow", []string{"slow"}, nil},
		{"slow", []string{"delay"}, nil},
		{"clock-jump", []string{"clock-jump"}, nil},
		{"clock-jump", []string{"clock-rate"}, nil},
		{"host-clock", []string{"clock-jump"}, func(d *draft, free Free) bool {
			last(d).Hosts, last(d).Nodes = free.Hosts[:1], nil
			return true
		}},
		{"reset", []string{"reset"}, nil},
		{"late-command", []string{"hold"}, nil},
		{"cut-off", []string{"partition"}, nil},
		{"split", []string{"partition"}, func(d *draft, _ Free) bool {
			last(d).How, last(d).Direction = "split", ""
			return true
		}},
		{"paused", []string{"pause-host"}, nil},
		{"minority-restart", []string{"partition", "restart-node"}, func(d *draft, free Free) bool { return minority(d, free) && empty(d, free) }},
		{"minority-clock", []string{"partition", "clock-jump"}, minority},
	}
	for _, k := range faults.Kinds() {
		if !k.Real && !slices.ContainsFunc(all, func(a attack) bool { return slices.Equal(a.kinds, []string{k.Name}) }) {
			all = append(all, attack{kinds: []string{k.Name}})
		}
	}
	return all
}

// draw returns a run of free workers under an attack, or nil. It uses no row and no way.
func (a attack) draw(l *lock, seed int64) *draft {
	d, ttl := l.draft("adversary", a.String()), l.settings.TTL
	free := Free{Rand: rand.New(rand.NewPCG(uint64(seed), 0)), Times: Times{TTL: ttl, Failover: l.Setup.DownAfter + 3*time.Second}}
	d.Hosts = 2 + free.Rand.IntN(2)
	free.Hosts, free.Servers = d.HostNames(), d.DataNodes()
	if l.System.Sentinels > 0 {
		free.Sentinels = d.without(free.Servers...)
		if i := free.Rand.IntN(len(free.Servers)); i > 0 {
			d.Nodes.Prefer = free.Servers[i]
		}
	}
	longest := ttl * 9 / 10
	d.Lock.Watchdog = free.Rand.IntN(3) == 0
	if d.Lock.Watchdog {
		longest = 2*ttl + free.Times.Failover
	}
	d.retryEach(ttl/30 + free.Time(longest/3))
	d.Workload.Work, d.Workload.Rest = nil, nil
	for range 5 {
		d.Workload.Work = append(d.Workload.Work, locks.Duration(max(free.Time(longest), free.Time(longest))))
		d.Workload.Rest = append(d.Workload.Rest, locks.Duration(free.Time(ttl)))
	}
	for _, h := range free.Hosts {
		d.wait(before(h, "acquire", 1), free.Time(ttl))
	}
	for _, name := range a.kinds {
		kind, _ := faults.Find(name)
		if kind.Failovers && free.Sentinels == nil || kind.UndoneBySentinels && free.Sentinels != nil {
			return nil
		}
		f := free.Fault(kind)
		if name == "cut-replication" {
			f.Nodes = free.Servers[1+free.Rand.IntN(l.System.Replicas):]
		}
		if len(a.kinds) > 1 { // faults that wait for a holder would take turns
			f.From = faults.At(f.From.At)
		}
		if f.Down > 0 {
			f.Down = max(f.Down, locks.Duration(l.Setup.RestartDelay))
		}
		f.Most += locks.Duration(ttl + free.Times.Failover)
		d.Deadline += 2*f.Most + locks.Duration(8*longest)
		d.Faults = append(d.Faults, f)
	}
	if a.shape != nil && !a.shape(d, free) {
		return nil
	}
	return d
}

func (a attack) try(t *testing.T, l *lock, seed int64) (checker.Exclusion, *draft) {
	t.Helper()
	d := a.draw(l, seed)
	answer, err := d.simulate(func(f func()) { vtime.Bubble(t, f) }, seed)
	if err != nil {
		t.Fatalf("%s, %s, seed %d: %v", l.Name, a, seed, err)
	}
	return answer, d
}

func adversaryRuns(t *testing.T) int {
	return testtier.Size(testtier.Adversary, 300, testtier.Adversary.Count(t, "RUNS", 50_000))
}

// Each break of the adversary falls into a YES. So it spends no run on a cell that has one, unless that needs
// another TTL or a replica-priority.
func TestAdversaryBreaksNoNo(t *testing.T) {
	testtier.In(t, testtier.Long, testtier.Adversary)
	table, err := planRows(Defaults(), scenario.Simulation, strings.Split(*adversaryLocks, ","))
	if err != nil {
		t.Fatal(err)
	}
	vtime.Tune()
	type target struct {
		attack
		column, lock *lock
	}
	var targets []target
	for _, l := range table.locks {
		for _, a := range attacks() {
			if strings.HasPrefix(a.row, *adversaryRow) && a.draw(l, 0) != nil {
				targets = append(targets, target{a, l, l})
			}
		}
	}
	runs, answered := 0, 0
	for ; runs < adversaryRuns(t) && len(targets) > 0; runs++ {
		seed := *adversarySeed + int64(runs)
		choice := rand.New(rand.NewPCG(uint64(seed), 1))
		i := choice.IntN(len(targets))
		x := targets[i]
		if x.lock == x.column && choice.IntN(4) == 0 {
			s := Defaults()
			s.TTL = time.Duration(1+choice.IntN(15)) * time.Second
			other, err := x.column.locks(s, x.column.forOtherTimes())
			if err != nil {
				t.Fatal(err)
			}
			x.lock = other[0]
		}
		answer, d := x.try(t, x.lock, seed)
		if answer != checker.Unclear {
			answered++
		}
		if !answer.Failed() {
			continue
		}
		yes, only := cellSays(t, table, x.row, x.column)
		needsOtherTTL, needsPriority := only.Has(tally.OtherTimes), only.Has(tally.Priority)
		if needsPriority && d.Nodes.Prefer != "" && !needsOtherTTL {
			continue
		}
		if needsOtherTTL && x.lock.settings != x.column.settings && (!needsPriority || d.Nodes.Prefer != "") {
			targets[i].lock = new(*x.column) // from now on, only with the TTL of the table
			continue
		}
		targets = slices.Delete(targets, i, i+1)
		if !yes || needsOtherTTL || needsPriority {
			s, _ := d.finish()
			t.Errorf("%s, %s, seed %d: %s, but the table has no such YES\n%s", x.column.Name, x.attack, seed, answer, s.Source)
		}
	}
	if answered < runs*3/4 {
		t.Error("too few runs had an answer")
	}
	t.Logf("%d of %d runs had an answer; %d pairs of a lock and an attack held", answered, runs, len(targets))
}

func cellSays(t *testing.T, p *Plan, row string, l *lock) (yes bool, only *tally.Condition) {
	i := slices.IndexFunc(p.Cells, func(c *Cell) bool { return c.row.id == row && c.lock == l })
	if i < 0 {
		return false, nil
	}
	return p.Cells[i].searched(t)
}

// The table of 210ee345 had a "no" here, no row, or a condition that these breaks do not meet.
func TestAdversaryBreaksAnEarlierTable(t *testing.T) {
	testtier.In(t, testtier.Adversary)
	keepsSentinel := func(d *draft) bool {
		side := d.Faults[0].Nodes
		return slices.ContainsFunc(d.without(d.DataNodes()...), func(s string) bool { return slices.Contains(side, s) == slices.Contains(side, "n1") })
	}
	for _, c := range []struct {
		row, lock string
		ttl       time.Duration
		only      func(*draft) bool
	}{
		{"restarts", "sentinel:persistence=everysec", 3 * time.Second, nil},
		{"planned-failover", "sentinel:hardened", 3 * time.Second, nil},
		{"late-command", "redlock:tries=32", 3 * time.Second, nil},
		{"flushed", "single:hardened", 3 * time.Second, nil},
		{"split", "sentinel:hardened", 3 * time.Second, keepsSentinel},
		{"dies-unreplicated", "sentinel:hardened", 8 * time.Second, nil},
	} {
		t.Run(fmt.Sprint(c.row, " ", c.lock), func(t *testing.T) {
			s := Defaults()
			s.TTL = c.ttl
			table := planned(t, s, scenario.Simulation, c.row, c.lock)
			a := attacks()[slices.IndexFunc(attacks(), func(a attack) bool { return a.row == c.row })]
			for seed := range int64(2000) {
				if answer, d := a.try(t, table.locks[0], seed); answer.Failed() && (c.only == nil || c.only(d)) {
					t.Logf("broken in run %d", seed+1)
					return
				}
			}
			t.Error("not broken")
		})
	}
}
