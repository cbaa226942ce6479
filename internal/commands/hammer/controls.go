package hammer

import (
	"context"
	"slices"

	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/text/lists"
)

// This file injects the parts of a combination alone. One fault can prevent the harm of another, as a dead server keeps
// all workers from the expired lock of a paused holder. A combination without a violation thus says nothing about its parts.

// controlsOf returns the controls of some kinds that apply to a lock, unless the test has them already.
func (m *scripted) controlsOf(kinds []*catalogue.Fault) []*catalogue.Fault {
	parts := lists.Distinct(lists.FlatMap(kinds, (*catalogue.Fault).Controls))
	return lists.Where(parts, func(part *catalogue.Fault) bool { return m.hasTarget(part) && !slices.Contains(m.kinds, part) })
}

// playControls gives all locks the controls of each combination that one of them has survived. They get the trials of a
// test without --for, and rows of their own.
func (m *scripted) playControls(ctx context.Context, t *test) error {
	survived := m.kindsWhere(func(k *catalogue.Fault) bool {
		return slices.ContainsFunc(m.locks, func(l *lock) bool { return l.unseen == "" && t.result.counts.Survived(t.counted(l), k) })
	})
	p := *m.Plan
	p.kinds = slices.DeleteFunc(m.controlsOf(survived), func(k *catalogue.Fault) bool { return !slices.Contains(m.controls, k) })
	if len(p.kinds) == 0 || ctx.Err() != nil {
		return nil
	}
	alone := &scripted{&p}
	p.isOneCycle, p.settings.Every, p.settings.Faults = true, 0, nil
	p.settings.For = alone.defaultLength()
	alone.fitRounds(p.settings.Spacing)

	counts := t.result.counts
	counts.Settings.Faults = slices.Concat(counts.Settings.Faults, p.settings.Faults)
	for _, l := range m.locks {
		for _, k := range alone.kindsWhere(func(k *catalogue.Fault) bool { return !k.AppliesTo(l.target()) }) {
			t.counted(l).SetNotApplicable(k)
		}
	}
	t.meter.expectControls(alone.duration(t.batch))
	t.Plan = &p
	defer func() { t.Plan = m.Plan }()
	return alone.play(ctx, t)
}
