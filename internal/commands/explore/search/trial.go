package search

import (
	"context"
	"slices"
	"strings"

	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/text/lists"
)

// Remains returns what is left of a case on a changed lock: its harm, whoever is to blame now, or else its bug. It
// returns nil if both are gone. known is false if the runs prove nothing.
func (plan Search) Remains(ctx context.Context, saved Case) (left *cause.Cause, known bool) {
	o, err := plan.Conclude(ctx, trialOf(saved.Schedule))
	if err != nil {
		return nil, false
	}
	found, known := o.Faults, o.conclusive()
	if o.Diverged {
		found, known = plan.nearby(ctx, saved.Schedule)
	} else if !known {
		return nil, false
	}
	i := slices.IndexFunc(found, func(c cause.Cause) bool { return c.Harm == saved.Harm })
	if i < 0 {
		i = slices.IndexFunc(found, func(c cause.Cause) bool { return c.Bug.Is(saved.Identity()) })
	}
	if i < 0 {
		return nil, known
	}
	return &found[i], true
}

// nearby runs the faults of a schedule on a lock with other commands. Shrinking may have removed the only call in which
// they can now happen, so the whole situation is the second choice.
func (plan Search) nearby(ctx context.Context, saved stepping.Schedule) (found []cause.Cause, known bool) {
	found, known = plan.atOtherCommands(ctx, stepping.Schedule{Situation: saved.Situation, Calls: saved.Calls}, saved.Deviations)
	wasShrunk := saved.Generated() && !strings.HasPrefix(saved.Situation, stepping.CallerPrefix)
	if known || found != nil || !wasShrunk {
		return found, known
	}
	return plan.atOtherCommands(ctx, stepping.Schedule{Situation: saved.Situation}, saved.Deviations)
}

func trialOf(s stepping.Schedule) Job {
	return Job{Job: stepping.Job{Schedule: s}, Exact: true, AnyBlame: true}
}

// atOtherCommands adds some deviations to a schedule in each way that the commands of the lock allow, and returns all causes.
func (plan Search) atOtherCommands(ctx context.Context, s stepping.Schedule, rest []stepping.Deviation) (found []cause.Cause, known bool) {
	o, err := plan.Conclude(ctx, trialOf(s))
	if err != nil || !o.conclusive() {
		return nil, false
	}
	if len(rest) == 0 {
		return o.Faults, true
	}
	places := placesFor(rest[0], o.Next)
	found, known = o.Faults, places != nil || rest[0].Kind == stepping.Arrival
	for _, d := range places {
		more, judged := plan.atOtherCommands(ctx, s.With(d), rest[1:])
		found = append(found, more...)
		known = known && judged
	}
	return found, known
}

// placesFor returns the offered deviations of the same kind in the same call. If there are none, any call will do.
func placesFor(saved stepping.Deviation, offered []stepping.Deviation) []stepping.Deviation {
	ofKind := lists.Where(offered, func(d stepping.Deviation) bool { return d.Kind == saved.Kind })
	inCall := lists.Where(ofKind, func(d stepping.Deviation) bool {
		return d.Host == saved.Host && d.Act == saved.Act && d.Try == saved.Try
	})
	if inCall == nil {
		return ofKind
	}
	return inCall
}
