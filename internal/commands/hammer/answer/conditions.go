package answer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// This file has what a reader must know beside the table, before they compare two cells.

// conditions lists each setting that decides a cell, with its stock value.
func (t table) conditions() []string {
	s := t.r.Settings
	all := t.mode().remarks().conditions
	if slices.ContainsFunc(t.locks, func(l *tally.Lock) bool { return l.Cell(catalogue.LaggingCrash).Worst() == trial.Down }) {
		all = append(all, `In the row "replicas lag", we first partition the replicas from the master. A lock that waits for a replica is therefore down even before the master dies.`)
	}
	if s.MostWork > s.TTL {
		all = append(all, "A job (--work) can outlast the lease. Unless the lock renews its lease, that job then overlaps with the next holder, even without a fault. "+
			"Our workers check their lease and skip the write, so the table does not count such overruns.")
	}
	var leases []string
	for _, k := range lists.Where(t.r.Kinds(), func(k *catalogue.Fault) bool { return s.LongerTTLs[k.Name] > 0 }) {
		leases = append(leases, duration.Exact(s.LongerTTLs[k.Name])+" for "+k.Name)
	}
	if leases != nil {
		all = append(all, "So that a hold can outlast a failover, some faults had a longer lease: "+plural.List(leases, "and")+".")
	}
	if s.FastForward {
		all = append(all, "To save time, the simulated workers are idle between two faults, and skip the attempts that would find the lock still taken. With --for, they run all the time.")
	}
	if s.IsFastCrowd() {
		all = append(all, "To save time, only the first run of each lock has all workers. The runs of its other guards have five.")
	}
	return slices.Concat(all, t.slowerWorkers(), t.byValue(t.slowerTry), []string{onAddedTokens(t.r)}, t.onBareMajorities())
}

// byValue joins the locks that have the same sentence. The sentence has a %s for their names, or is "".
func (t table) byValue(sentence func(*tally.Lock) string) (all []string) {
	for _, format := range lists.Distinct(lists.NonZero(lists.Map(t.locks, sentence)...)) {
		same := names(t.locks, func(l *tally.Lock) bool { return sentence(l) == format })
		all = append(all, fmt.Sprintf(format, t.someLocks(same)))
	}
	return all
}

func (t table) clients() []string {
	all := t.byValue(func(l *tally.Lock) string {
		if !isBuiltIn(l) {
			return ""
		}
		return l.Client + " for %s"
	})
	if all == nil {
		return nil
	}
	return []string{"Clients: " + strings.Join(all, "; ") + "."}
}

// namesakes tells adapters apart that differ only in their arguments. It names no argument, because one may be a secret.
func (t table) namesakes() []string {
	var all []string
	for _, l := range t.locks {
		if l.Place > 0 {
			all = append(all, fmt.Sprintf("%s is lock %d", l.Name, l.Place))
		}
	}
	if all == nil {
		return nil
	}
	return []string{"In the order of your command, " + plural.List(all, "and") + "."}
}

func downAfter(l *tally.Lock) string {
	words := "Down-after is " + duration.Exact(l.DownAfter) + " for %s"
	switch l.DownAfter {
	case 0:
		return ""
	case deployment.StockDownAfter:
		words += ", which is the default of Redis. No failover can finish sooner."
	default:
		words += " (default: " + duration.Exact(deployment.StockDownAfter) + ")."
	}
	if l.DownAfter != deployment.StockDownAfter && !l.HasOwnSettings {
		words += " Pass yours as --down-after."
	}
	return words
}

// rareFailovers is for random faults, whose mean length is at most three leases.
func (t table) rareFailovers(l *tally.Lock) string {
	if l.DownAfter <= 3*t.r.Settings.TTL {
		return ""
	}
	return "With %s, most random faults end before the down-after, so they hide what a failover costs. Scripted faults measure that cost."
}

func shortTimers(l *tally.Lock) string {
	if !l.HasShortTimers {
		return ""
	}
	return "In the table, %s has a failover-timeout of 2 s (default: 3 min), and shortened TILT and polling periods. With Redis's defaults, an outage can last minutes: to test them, add :stock to the lock."
}

func (t table) slowerWorkers() []string {
	s := t.r.Settings
	if s.WantedRetry == 0 {
		return nil
	}
	words := fmt.Sprintf("A worker that finds the lock taken retries after %s instead of %s, because ", duration.Seconds(max(s.Retry, s.Spacing)), duration.Exact(s.WantedRetry))
	if s.Spacing > s.Retry {
		return []string{words + "the history of one round would be too large."}
	}
	return []string{words + fmt.Sprintf("this machine is too slow for %d workers at that rate. With --on sim, the workers keep their rate.", s.Workers)}
}

func persistence(l *tally.Lock) string {
	switch l.Persistence {
	case cluster.PersistNone:
		return "With %s, the servers save nothing to disk, although Redis saves snapshots by default. To change that, pass --persistence."
	case cluster.PersistSnapshots:
		return "With %s, the servers save snapshots, as Redis does by default."
	case cluster.PersistEverySec, cluster.PersistAlways:
		return "With %s, the servers have an append-only file with appendfsync " + l.Persistence + ", although Redis saves only snapshots by default."
	}
	return ""
}

func (t table) slowerTry(l *tally.Lock) string {
	if l.SlowerTry == 0 {
		return ""
	}
	return "With %s, the timeout of one redsync attempt is " + duration.Exact(l.SlowerTry) + " (default: " + duration.Exact(t.r.Settings.TTL/20) + ")."
}

func changedDefaults(l *tally.Lock) string {
	if l.Changed == "" {
		return ""
	}
	const longest = 400
	return "For this lease, %s ran with " + strings.ReplaceAll(clean.Line(l.Changed, longest), "%", "%%") + ". With your --ttl, a library keeps its defaults."
}

func (t table) stretchedHold() []string {
	s := t.r.Settings
	hold := plan.Times{TTL: s.TTL}.Hold()
	length := duration.Exact(hold)
	switch {
	case s.LeastWork >= hold:
		return nil
	case s.MostWork > hold:
		length = "at least " + length
	}
	return []string{fmt.Sprintf("So that a fault can hit a holder, one worker keeps the lock for %s (--work: %s).", length, workOf(s))}
}

func workOf(s tally.Settings) string {
	if s.LeastWork == s.MostWork {
		return duration.Exact(s.MostWork)
	}
	return duration.Exact(s.LeastWork) + " to " + duration.Exact(s.MostWork)
}

// onBareMajorities says how often the condition of some rows holds by itself.
func (t table) onBareMajorities() (all []string) {
	for _, l := range t.locks {
		var bare, grants int
		for _, row := range l.Rows {
			bare, grants = bare+row.Bare, grants+row.Won
		}
		if l.Voters > 0 && grants > 0 {
			all = append(all, fmt.Sprintf("Without a fault, %d of %s of %s had the lock on only %d of %d servers, a bare majority.", bare, plural.Count(grants, "holder"), l.Name, l.Voters/2+1, l.Voters))
		}
	}
	return all
}

// onLostReleases explains an outage that is much longer than its failover.
func (t table) onLostReleases() (all []string) {
	for _, l := range t.locks {
		var waited []tally.Trials
		for _, k := range []*catalogue.Fault{catalogue.Crash, catalogue.ServerPause} {
			x := l.Cell(k).Where(tally.Trial.ShowsWork).WithWork(trial.Back).Sum()
			isALease := (x.Longest - t.r.Settings.TTL).Abs() < tolerance.Grace+time.Second+t.r.Settings.MostWork
			if l.DownAfter > 0 && isALease && x.Unanswered > 0 && x.Longest-x.Unanswered > tolerance.LeastOutage(t.r.Settings.TTL) {
				waited = append(waited, x)
			}
		}
		if waited != nil {
			all = append(all, fmt.Sprintf("With %s, the failover took %s. The outage lasted %s, because the workers then waited for the lease of a holder whose release had not reached the new master.",
				l.Name, duration.Seconds(waited[0].Unanswered), duration.Seconds(waited[0].Longest)))
		}
	}
	return all
}
