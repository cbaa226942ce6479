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
func (c *Call) learnLocks(ctx context.Context, batch runner.Batch, meter *meter) error {
	for _, l := range c.locks {
		if !l.External() {
			continue
		}
		if err := c.learn(ctx, batch, l, meter); err != nil {
			return fmt.Errorf("%s: %w", l.Label(), err)
		}
	}
	return nil
}

func (c *Call) learn(ctx context.Context, batch runner.Batch, l *lock, meter *meter) error {
	run, err := c.tryOut(ctx, batch, l, 1)
	if err != nil {
		return err
	}
	l.changed = run.Can.Scaled
	hasTokens := slices.ContainsFunc(run.Grants, func(g *facts.Grant) bool { return g.Token() != 0 })
	if err := c.setRows(l, hasTokens); err != nil {
		return err
	}
	why, err := c.findKey(ctx, batch, l, run)
	if why == "" || err != nil {
		return err
	}
	l.isUnseen = true
	for _, row := range l.rows {
		row.Unseen = &tally.Problem{Words: why}
	}
	if len(run.Grants) == 0 {
		return nil
	}
	// Two workers that work at once prove a broken lock, also without its key.
	return c.play(ctx, batch, []*job{{lock: l, row: l.rows[0], round: round{length: unseenRound}}}, meter)
}

// unseenRound is how long the workers use a lock that we cannot see.
const unseenRound = 3 * time.Second

// findKey observes each key that the client wrote in place of the expected one. If just one follows the grants, it becomes
// the key of the lock. Otherwise findKey says why we cannot see the lock.
func (c *Call) findKey(ctx context.Context, batch runner.Batch, l *lock, run *facts.Run) (why string, err error) {
	written := lockkey.Written(run.History.Events)
	switch {
	case len(run.Grants) == 0:
		return "one worker alone did not get the free lock" + tally.OnTooFewServers(run), nil
	case c.staging != nil, l.System.Service != cluster.KindRedis, len(run.Tenures) > 0:
		return "", nil
	case run.ByClaims() && hasChanges(run):
		return "", nil
	case written == nil:
		return "a worker got the lock, but wrote no key on the servers of the test. In your adapter, connect to the servers that init names", nil
	}
	var templates, quoted []string
	for _, key := range written {
		templates = append(templates, keyTemplate(key, c.workload.Name))
		quoted = append(quoted, strconv.Quote(key))
	}
	key, err := lockkey.Only(templates, func(key string) (bool, error) {
		l.setKey(key)
		run, err := c.tryOut(ctx, batch, l, 2)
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
	for _, row := range l.rows {
		row.Key = key
	}
	return "", nil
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

// tryOut lets one worker take the lock some times.
func (c *Call) tryOut(ctx context.Context, batch runner.Batch, l *lock, times int) (*facts.Run, error) {
	s, err := c.experiment(l, round{}, withoutFaults, workload.None)
	if err != nil {
		return nil, err
	}
	s.Hosts, s.Workload.Rounds = 1, times
	s.Workload.Work, s.Workload.Patient, s.Workload.Recover = nil, false, 0
	h, err := unsavedRun(ctx, batch, s, batch.Seed, nil)
	if err != nil {
		return nil, err
	}
	return facts.New(h)
}

// unsavedRun runs a scenario without a guard, and leaves no files.
func unsavedRun(ctx context.Context, batch runner.Batch, s *scenario.Scenario, seed int64, pilot runner.Pilot) (h *history.History, err error) {
	run := runner.Run{Name: s.Name, World: batch.WorldName, Scenario: s, Guard: workload.None, Seed: seed, Keep: new(history.History), Pilot: pilot, Gate: batch.Gate}
	if run.Dir, err = filepath.Abs("."); err != nil {
		return nil, err
	}
	if run.Logs, err = os.MkdirTemp(batch.Dir, results.LogsDir); err != nil {
		return nil, err
	}
	defer os.RemoveAll(run.Logs)
	return run.Keep, run.Do(ctx, batch.World, io.Discard)
}
