package answer

import (
	"cmp"
	"fmt"
	"slices"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
)

// mode has the parts of an answer that depend on where the faults came from.
type mode interface {
	// whatRan follows the sentence on the workers.
	whatRan(workers string) string
	// blocks are those of the first table, and corner stands above its labels.
	blocks() (corner string, blocks [][]line)
	// trend has the same lines in each night.
	trend() []line
	// remarks are what a reader must know beside the table.
	remarks() remarks
}

type remarks struct {
	// footnote stands below the table, and conditions has the settings that decide its cells.
	footnote   string
	conditions []string
	// reach says what the table stands for, and method how its faults were made.
	reach, method string
	// withoutViolation is the title if no two workers had the lock.
	withoutViolation string
}

func (t table) mode() mode {
	switch {
	case t.search != nil:
		return searched{scripted{t}}
	case t.r.Staging != nil:
		return onUsersRedis{t}
	case t.r.IsRandom():
		return random{t}
	case t.r.HitsOnlyDatabase():
		return ofDatabase{scripted{t}}
	}
	return scripted{t}
}

// where names the servers of a test.
func (t table) where() string {
	return cmp.Or(map[string]string{scenario.Simulation: "Simulated", scenario.Remote: "Remote servers"}[t.r.World], "Real servers")
}

const provedFaults = "A fault counts only if chaos has observed its effect. Toxiproxy, which is built into chaos, delays and cuts the connections of real servers. "

type scripted struct{ table }

func (t scripted) whatRan(workers string) string {
	where, lease := t.where(), duration.Exact(t.r.Settings.TTL)
	if t.r.World == scenario.Local && len(t.r.Settings.Faults)+len(t.r.Kinds()) > 0 {
		where += ", Toxiproxy"
	}
	if all := downAfters(t.r, 0); all != nil { // the line has no room for the lock
		return fmt.Sprintf("%s. %s, lease %s, down-after %s.", workers, where, lease, plural.List(all, "or"))
	}
	return fmt.Sprintf("%s under a lock. %s, lease %s.", workers, where, lease)
}

func (t scripted) blocks() (string, [][]line) {
	var always *catalogue.Fault
	if len(t.r.Kinds()) == 0 {
		always = tally.NoFault
	}
	return "", append([][]line{append(t.faults(), t.unplanned(always)...), t.service(), t.data(), t.measures()}, t.combinedJobs()...)
}

func (t scripted) trend() []line { return t.wholeLines() }

func (t scripted) remarks() remarks {
	x := remarks{
		reach:            "Scripted faults cannot prove safety. For other failures, use --faults random.",
		method:           provedFaults + "So that a fault can hit a holder, chaos stretches some holds to 85 % of the lease. Such a hold counts neither as work nor as an outage, and a fault that chaos repairs early counts as no outage.",
		withoutViolation: "These faults caused no violation of mutual exclusion",
	}
	if slices.ContainsFunc(t.r.Kinds(), func(k *catalogue.Fault) bool { return !k.OfHolder }) {
		x.conditions = slices.Concat(t.byValue(downAfter), t.byValue(shortTimers), t.byValue(persistence), t.stretchedHold())
	}
	if s := t.r.Settings; len(t.r.Kinds()) == 0 {
		x.reach, x.withoutViolation = "No fault was injected, so this does not prove safety.", "Without faults, one worker at a time had the lock"
		if s.Rest+s.MostWork > 0 {
			x.reach += " To find a race sooner, add --work 0s --rest 0s."
		}
	}
	return x
}
