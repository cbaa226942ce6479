package hammer

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lockchaos/cluster"
	"lockchaos/faults"
	"lockchaos/hammer/internal/plan"
	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/column"
	"lockchaos/internal/input"
	"lockchaos/scenario"
	"lockchaos/workloads/workload"
)

// This file says what the plan and the answer must know of each lock.

// subject is one lock, with a row for each of its guards.
type subject struct {
	*column.Column
	rows []*tally.Row
}

func targetOf(l *column.Column) plan.Target {
	s, sys := l.Scenario(), l.System
	isRedis := sys.Service == cluster.KindRedis
	on := plan.Target{
		HasMinority: len(s.NodesIn(scenario.RoleMinority, faults.Kind{})) > 0,
		HasReplicas: isRedis && sys.Replicas > 0,
		HasSentinel: sys.Sentinels > 0,
		Down:        l.Setup.RestartDelay,
	}
	if a := l.Setup.Address; a != nil {
		on.OneAddress, on.Lags, on.Gap = true, a.Lags, a.Gap
	}
	on.HasDisk = sys.Durable || on.HasReplicas || isRedis && l.Setup.Persistence != cluster.PersistNone
	if sys.Elects { // a new member can join only after an election
		on.Down = failoverOf(l)
	}
	return on
}

const (
	election = 2 * time.Second
	// rejoin is the usual time until the Sentinels have made a returning master a replica.
	rejoin = 3 * time.Second
	// clusterRejoins is above the two seconds for which a restarted master of a Redis Cluster refuses writes.
	clusterRejoins = 3 * time.Second
)

// failoverOf returns how long a lock needs to replace a server.
func failoverOf(l *column.Column) time.Duration {
	if l.System.Elects { // an election begins after up to two timeouts
		return 2*l.Setup.DownAfter + election/2
	}
	return l.Setup.DownAfter + election
}

// timesOf returns the times that suit the slowest of the locks.
func timesOf(all []*column.Column, s tally.Settings) plan.Times {
	t := plan.Times{TTL: s.TTL, Work: s.MostWork, Failover: cluster.DefaultDownAfter + election}
	for _, l := range all {
		on := targetOf(l)
		t.Failover = max(t.Failover, failoverOf(l), on.Down)
		t.Restart = max(t.Restart, on.Down)
		t.Gap = max(t.Gap, on.Gap)
		if on.HasSentinel {
			t.Rejoin = rejoin
		}
	}
	return t
}

func (c *Call) setupOf(l *column.Column) tally.Setup {
	s := tally.Setup{Machines: l.Machines, Settings: l.SettingsTaken(), Forced: map[string]string{}}
	s.OurClient = !l.External() && (l.System.OneAddress || c.staging != nil)
	s.Lags = targetOf(l).Lags
	if c.staging != nil {
		s.Machines, s.Settings = 0, nil
	}
	if needsSlowerTries(l.Lock) {
		s.Settings = append(s.Settings, fmt.Sprintf("A try of redsync may take %s (default: a twentieth of the lease).", shortestTry))
	}
	for _, k := range c.kinds {
		if !k.AppliesTo(targetOf(l)) {
			s.NotApplicable = append(s.NotApplicable, k.Name)
		} else if why := c.forcedZero(l, k); why != "" {
			s.Forced[k.Name] = why
		}
	}
	return s
}

// forcedZero says why a kind of fault may be unable to break a lock in our runs, although it can in production.
func (c *Call) forcedZero(l *column.Column, k *plan.Kind) string {
	hasReplicas := l.System.Replicas > 0
	isRestart := k == plan.Restart || k == plan.MinorityRestart
	mayFailOver := hasReplicas && (k.Replaces || isRestart && l.Setup.RestartDelay > 0)
	endsFirst := c.times.Hold() < l.Setup.DownAfter+election/2
	switch {
	case k.Moves && k != plan.TwoPrimaries && !l.Setup.Address.Lags:
		return "the replica does not lag"
	case mayFailOver && endsFirst && l.Lock.Standby:
		return "the hold ends before the failover"
	case mayFailOver && endsFirst:
		return "the lease ends before the failover"
	case l.System.Sharded && isRestart && c.times.Hold() < clusterRejoins:
		return "the lease ends before a restarted master takes writes"
	case hasReplicas && k == plan.Crash:
		return "the replicas do not lag"
	case hasReplicas && k == plan.Delay && !l.System.OneAddress:
		return "a slow server starts no failover"
	case k == plan.MinorityRestart && c.times.TTL < defaultTTL:
		return "the lease is too short for a cut and a restart"
	}
	return ""
}

// nameOf returns the name of a lock in the answer.
func (c *Call) nameOf(l *column.Column) string {
	names := map[string]string{"single": "one Redis", "sentinel": "Sentinel", "redlock": fmt.Sprintf("Redlock (%d)", l.Servers)}
	if c.staging != nil { // the user's Redis may be more than one
		return l.Label()
	}
	return cmp.Or(names[l.Label()], l.Label())
}

// setRows gives a lock its rows: one for each guard of the user, or else the lock alone and its best guard.
func (c *Call) setRows(l *subject, hasTokens bool) error {
	guards := c.guards
	if guards == nil {
		guards = []string{workload.None, bestGuard(c.workload, hasTokens)}
	}
	l.rows = nil
	for _, guard := range guards {
		form, _ := c.workload.Form(guard)
		fenced := form.Relies == workload.Tokens
		if fenced && !hasTokens {
			return input.BadValue("guard", "%s: it needs a fencing token, but %s gives none. Use %s", guard, l.Label(), bestGuard(c.workload, false))
		}
		label := map[string]string{workload.None: "unfenced", bestGuard(c.workload, true): "fenced"}[guard]
		if !fenced && protects(form) {
			label = ""
		}
		l.rows = append(l.rows, &tally.Row{
			Lock: c.nameOf(l.Column), Series: l.LastingLabel(c.columns), Guard: guard, Label: cmp.Or(label, guard),
			Guarded: protects(form), AddedToken: fenced && l.AddedToken, Setup: c.setupOf(l.Column),
		})
	}
	c.listRows()
	return nil
}

func (c *Call) listRows() {
	c.result.Rows = nil
	for _, l := range c.subjects {
		c.result.Rows = append(c.result.Rows, l.rows...)
	}
}

// bestGuard returns the fence that also checks reads, or else a guard that needs no token.
func bestGuard(w workload.Workload, hasTokens bool) string {
	i := slices.IndexFunc(w.Forms, func(f workload.Form) bool { return f.Fence == workload.Fence{Equal: workload.EqualOwn, Reads: true} })
	if i < 0 || !hasTokens {
		i = slices.IndexFunc(w.Forms, func(f workload.Form) bool { return f.Relies == workload.Itself })
	}
	return w.Forms[i].Name
}

func (l *subject) guards() (names []string) {
	for _, row := range l.rows {
		names = append(names, row.Guard)
	}
	return names
}

// sampleIn reports whether a list has the sample of the lock with this name, see Call.Batch.
func (l *subject) sampleIn(list []*scenario.Scenario, name string) bool {
	return slices.ContainsFunc(list, func(s *scenario.Scenario) bool { return s.Name == l.Name+"/"+name })
}
