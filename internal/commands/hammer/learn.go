package hammer

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/trial"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/history/lockkey"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/plural"
	"lockchaos/workloads/workload"
)

// learnLocks lets each external lock give a few grants. They show whether it has fencing tokens, and which key it uses.
func (p *Plan) learnLocks(ctx context.Context, batch runner.Batch) error {
	for _, l := range p.locks {
		if !l.External() {
			continue
		}
		if err := p.learn(ctx, batch, l); err != nil {
			return fmt.Errorf("%s: %w", l.Label(), err)
		}
	}
	return nil
}

func (p *Plan) learn(ctx context.Context, batch runner.Batch, l *lock) error {
	run, err := p.tryOut(ctx, batch, l, 1, 0)
	if err != nil {
		return err
	}
	l.changed = run.Can.Scaled
	hasTokens := slices.ContainsFunc(run.Grants, func(g *facts.Grant) bool { return g.Token() != 0 })
	if err := p.setGuards(l, hasTokens); err != nil {
		return err
	}
	l.grants = len(run.Grants) > 0
	l.unseen, err = p.findKey(ctx, batch, l, run)
	return err
}

// playUnseen lets the workers use each lock that we cannot see. Two that work at once prove it broken, also without its key.
func (t *test) playUnseen(ctx context.Context) error {
	for _, l := range t.locks {
		if l.unseen == "" || !l.grants {
			continue
		}
		if err := t.playRound(ctx, []*job{{lock: l, guard: l.guards[0], round: round{length: unseenRound}}}); err != nil {
			return fmt.Errorf("%s: %w", l.Label(), err)
		}
	}
	return nil
}

// unseenRound is how long the workers use a lock that we cannot see.
const unseenRound = 3 * time.Second

// findKey observes each key that the client wrote in place of the expected one. If just one follows the grants, it becomes
// the key of the lock. Otherwise findKey says why we cannot see the lock.
func (p *Plan) findKey(ctx context.Context, batch runner.Batch, l *lock, run *facts.Run) (why string, err error) {
	written := lockkey.Written(run.History.Events)
	switch {
	case len(run.Grants) == 0:
		return whyNoGrant(run), nil
	case run.History.Header.Unseen, l.System.Service != cluster.KindRedis, len(run.Tenures) > 0:
		return "", nil
	case run.ByClaims() && hasChanges(run):
		return "", nil
	case written == nil:
		return "a worker got the lock, but wrote no key on the servers of the test. In your adapter, connect to the servers that init names", nil
	}
	var templates, quoted []string
	for _, key := range written {
		templates = append(templates, keyTemplate(key, p.workload.Name))
		quoted = append(quoted, strconv.Quote(key))
	}
	key, err := lockkey.Only(templates, func(key string) (bool, error) {
		l.setKey(key)
		run, err := p.tryOut(ctx, batch, l, 2, 0)
		return err == nil && len(run.Tenures) > 0 && lockkey.WhyUnreadable(run.History.Events) == "", err
	})
	if err != nil {
		return "", err
	}
	if key == "" {
		return fmt.Sprintf(`it wrote %s, but none of these keys alone shows who has the lock. Set the option key in your adapter, as in key="app:{lock}", `+
			"or set several_keys if no single key names the holder", plural.List(quoted, "and")), nil
	}
	l.setKey(key)
	l.key = key
	return "", nil
}

// whyNoGrant says what one worker met that did not get the free lock.
func whyNoGrant(run *facts.Run) string {
	why := "one worker alone did not get the free lock" + tally.OnErrors(trial.CommonErrors(run, facts.Period{To: run.End().T}))
	if n := trial.Redirections(run); n > 0 {
		return why + fmt.Sprintf(". The servers answered MOVED %s: only one master of a Redis Cluster owns the key, so its nodes cannot form a Redlock. "+
			"Use one cluster client, or independent servers", plural.Word(n, "once", plural.Count(n, "time")))
	}
	return why + tally.OnTooFewServers(trial.TooFewServers(run), run.Quorum())
}

// hasChanges reports whether the client has written any key.
func hasChanges(run *facts.Run) bool {
	return slices.ContainsFunc(run.History.Events, func(e history.Event) bool {
		return e.Code == history.CodeOtherKey || e.Change != nil && e.Change.How != history.ChangeFound
	})
}

var runPrefix = lazy.Compile(`lockchaos:\{[^}]*\}:\{lock\}`)

// keyTemplate replaces the name of the lock in a key, together with the prefix that a run has on shared servers.
func keyTemplate(key, name string) string {
	return runPrefix.ReplaceAllString(strings.ReplaceAll(key, name, "{lock}"), "{lock}")
}

func (l *lock) setKey(template string) {
	l.Lock.Key, l.Lock.FixedKey = template, !strings.Contains(template, "{lock}")
}

// tryOut lets one worker do some jobs.
func (p *Plan) tryOut(ctx context.Context, batch runner.Batch, l *lock, jobs int, work time.Duration) (*facts.Run, error) {
	s, err := p.experiment(l, round{}, withoutFaults, workload.None)
	if err != nil {
		return nil, err
	}
	s.Hosts, s.Workload.Rounds = 1, jobs
	s.Workload.Work, s.Workload.Patient, s.Workload.Recover = scenario.Times{locks.Duration(work)}, false, 0
	h, err := unsavedRun(ctx, batch, s, batch.Seed, nil)
	if err != nil {
		return nil, err
	}
	return facts.New(h)
}

// unsavedRun runs a scenario without a guard, and leaves no files.
func unsavedRun(ctx context.Context, batch runner.Batch, s *scenario.Scenario, seed int64, pilot runner.Pilot) (h *history.History, err error) {
	run := runner.Run{Name: s.Name, World: batch.WorldName, Scenario: s, Guard: workload.None, Seed: seed, Keep: new(history.History), Pilot: pilot}
	if run.Dir, err = filepath.Abs("."); err != nil {
		return nil, err
	}
	if run.Logs, err = os.MkdirTemp(batch.Dir, results.LogsDir); err != nil {
		return nil, err
	}
	defer os.RemoveAll(run.Logs)
	if batch.Around != nil {
		return run.Keep, run.DoIn(batch.Around, batch.World, io.Discard)
	}
	run.Ticket = batch.Throttle.Admit(ctx)
	defer run.Ticket.Leave()
	return run.Keep, run.Do(ctx, batch.World, io.Discard)
}
