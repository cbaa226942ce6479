package hammer

import (
	"cmp"
	"context"
	"os"
	"path/filepath"

	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/text/lists"
	"lockchaos/workloads/workload"
)

// This file finds the setting of a client against an outage.

// waitsFor says why a client waits for a server that gives no answer. It is "" if the client does not wait, or if the
// lock has no other server.
func waitsFor(l *lock) tally.Wait {
	switch {
	case l.Servers == 1 || l.System.Service != cluster.KindRedis:
		return ""
	case !l.External() && l.System.Redsync && !l.Lock.Breaker && !(l.Lock.FailFast && l.Lock.ContextTimeout):
		return tally.ForEachServer
	case !l.External() && l.System.Sentinels == 0:
		return ""
	}
	return tally.ForTimeout
}

// fixOf returns the advice against that wait if the user has chosen the client, or else nil.
func fixOf(l *lock) *deployment.Advice {
	if cures := l.Cures(l.Trouble()); l.External() && waitsFor(l) != "" && len(cures) > 0 {
		return &cures[len(cures)-1].Advice
	}
	return nil
}

// remedyTrial is one failover with the setting of a client against it. It has no job if we cannot run that setting.
type remedyTrial struct {
	*tally.Remedy
	counted *tally.Lock
	kind    *catalogue.Fault
	job     *job
}

// tryRemedies repeats each failover that has kept the workers of a library away, with the setting of its client against that.
func (m *scripted) tryRemedies(ctx context.Context, t *test) error {
	var all []remedyTrial
	for _, l := range m.locks {
		for _, k := range m.moves() {
			if ctx.Err() != nil || !t.counted(l).Service(k).NeedsRemedy() {
				continue
			}
			x, err := m.planRemedy(l, t.counted(l), k)
			if err != nil {
				return err
			}
			if x.Remedy != nil {
				all = append(all, x)
			}
		}
	}
	if err := runRemedies(ctx, t.batch, lists.Where(all, func(x remedyTrial) bool { return x.job != nil })); err != nil {
		return err
	}
	for _, x := range all {
		x.counted.SetRemedy(x.kind, x.Remedy)
	}
	return nil
}

// untriedRemedy is for a lock that we cannot run with the setting. It returns nil if we know no setting. If workers never
// recovered, the setting must fit the cause.
func untriedRemedy(l *tally.Lock, k *catalogue.Fault) *tally.Remedy {
	if causes := l.Cell(k).Sum().Causes; causes != nil {
		for _, d := range causes {
			if a := l.SettingAgainst(d); a != nil {
				return &tally.Remedy{Advice: *a, NotRun: true}
			}
		}
		return nil
	}
	cures := deployment.CuresOf(cmp.Or(deployment.WithVersion(l.Client, l.Name), l.SeenClient()), k.Name)
	if cures == nil {
		return nil
	}
	remedy := remedyOf(cures[0])
	remedy.NotRun = true
	return remedy
}

func remedyOf(m deployment.Cure) *tally.Remedy {
	return &tally.Remedy{Advice: m.Advice, Lock: m.Lock}
}

// planRemedy returns no Remedy if we know nothing about the client.
func (m *scripted) planRemedy(l *lock, counted *tally.Lock, k *catalogue.Fault) (remedyTrial, error) {
	x := remedyTrial{counted: counted, kind: k}
	if l.isUsers() {
		x.Remedy = untriedRemedy(counted, k)
		return x, nil
	}
	cures := l.Cures(k.Name)
	if cures == nil {
		return x, nil
	}
	x.Remedy = remedyOf(cures[0])
	if x.Lock == "" {
		return x, nil
	}
	changed, err := m.withText(l, x.Lock)
	if err != nil {
		return x, err
	}
	s, err := m.experiment(changed, m.roundOf(k, 1), "mended-"+k.Name, workload.None)
	if err != nil {
		return x, err
	}
	x.job = &job{lock: changed, isRemedy: true}
	x.job.assign(s, 1)
	return x, nil
}

// runRemedies runs all trials at once.
func runRemedies(ctx context.Context, batch runner.Batch, all []remedyTrial) error {
	jobs := lists.Map(all, func(x remedyTrial) *job { return x.job })
	if jobs == nil {
		return nil
	}
	if err := runAndCheck(ctx, batch, jobs); err != nil {
		return err
	}
	for _, x := range all {
		if x.job.isRefused {
			if err := os.RemoveAll(filepath.Join(batch.Dir, x.job.key.Path())); err != nil {
				return err
			}
			continue
		}
		if err := x.job.count(); err != nil {
			return err
		}
		if counts := x.job.counts; counts != nil && counts.Gap == nil {
			x.With = counts.Service[x.kind.Name]
		}
		x.Untested = x.With == nil
		if err := x.job.savePage(batch.Dir); err != nil {
			return err
		}
	}
	return nil
}
