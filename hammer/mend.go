package hammer

import (
	"context"
	"errors"
	"slices"
	"strings"

	"lockchaos/hammer/internal/plan"
	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/column"
	"lockchaos/libraries"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/workloads/workload"
)

// mend repeats each failover that has kept the workers of a library away, with the setting of its client against that.
func (c *Call) mend(ctx context.Context, batch runner.Batch) error {
	for i, l := range c.result.Locks() {
		for _, k := range c.moves() {
			if ctx.Err() != nil || !l.Service(k).NeedsMend() {
				continue
			}
			m, err := c.tryMend(ctx, batch, c.subjects[i].Column, k)
			if err != nil {
				return err
			}
			if m != nil {
				l.SetMend(k, m)
			}
		}
	}
	return nil
}

// tryMend returns nil if we know nothing about the client.
func (c *Call) tryMend(ctx context.Context, batch runner.Batch, l *column.Column, k *plan.Kind) (*tally.Mend, error) {
	library, _ := libraries.OfCommand(l.Command) // the column has checked it
	if library == nil {
		return nil, nil
	}
	client, setting, known := library.Mend(k.Name)
	if !known {
		return nil, nil
	}
	m := &tally.Mend{Client: client, Code: setting.Code, Price: setting.Price, Otherwise: setting.Otherwise}
	if m.Code == "" {
		return m, nil
	}
	m.Lock = withOptions(l.Text, setting.Options)
	mended, err := column.Parse([]string{m.Lock}, c.servers)
	if err != nil {
		return nil, err
	}
	mended[0].Name = l.Name
	r := c.moveRound(k, 1)
	s, err := c.scenario(mended[0], "mended-"+k.Name, r, []string{workload.None})
	if err != nil {
		return nil, err
	}
	j := &job{scenario: s, key: results.Key{Scenario: s.Name, Guard: workload.None, Trial: 1}}
	err = runAndJudge(ctx, batch, []*job{j})
	if errors.Is(err, runner.ErrCommand) { // this version of the client lacks the setting
		return m, nil
	}
	if err := errors.Join(err, j.count()); err != nil {
		return nil, err
	}
	if j.counts != nil && j.counts.Gap == nil {
		m.With = j.counts.Service[k.Name]
	}
	return m, j.savePage(batch.Dir)
}

// withOptions returns the text of a library with options, in place of those of the same names.
func withOptions(text string, options []string) string {
	parts := strings.Split(text, ":")
	for _, option := range options {
		name, _, _ := strings.Cut(option, "=")
		parts = slices.DeleteFunc(parts, func(part string) bool { return strings.HasPrefix(part, name+"=") })
		parts = append(parts, option)
	}
	return strings.Join(parts, ":")
}
