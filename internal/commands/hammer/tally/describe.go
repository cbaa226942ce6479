package tally

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
)

// Failure returns the problem of a row that decides the exit code, and that code. An unguarded row may lose updates.
// Bugs belong to the lock, and have checks of their own.
func (row *Row) Failure() (*Problem, int) {
	atTheEnd, code := row.Journal.failure()
	switch {
	case row.Guarded && row.Wrong != nil:
		return &Problem{"the data is wrong despite the guard: " + row.Wrong.Words, row.Wrong.Run}, results.ExitUnexpected
	case row.Error != nil:
		return row.Error, results.ExitHarness
	case code != results.ExitExpected:
		return &Problem{atTheEnd, row.Journal.Run}, code
	case row.Unseen != nil:
		return row.Unseen, results.ExitInconclusive
	case row.HasGap():
		return row.gap(), results.ExitInconclusive
	case row.Stuck != nil:
		return &Problem{row.Stuck.Words, row.Stuck.Run}, results.ExitAvailability
	case row.Runs == 0:
		return &Problem{Words: "no run has ended"}, results.ExitInconclusive
	}
	return nil, results.ExitExpected
}

// Describe returns the call in the shape of all results. It has a check for each row and each bug, and a rate for
// each lock and kind of fault.
func (r *Result) Describe() *results.Result {
	d := &results.Result{Kind: results.KindHammer, World: r.World, Shard: r.Shard, Started: r.Started, Complete: true, Page: Page, Cells: r.settings()}
	d.Settings = map[string][]string{}
	d.Method, d.Libraries = r.Method, r.Libraries
	for _, row := range r.Rows {
		check, code := r.checkOf(row)
		d.Checks = append(d.Checks, check)
		d.EndsWith(code)
	}
	var sentences []string
	for _, l := range r.Locks() {
		d.Locks = append(d.Locks, l.Series)
		d.Settings["--locks "+l.Series] = l.SettingValues
		d.Rates = append(d.Rates, r.ratesOf(l)...)
		if l.Group != nil {
			sentences = append(sentences, fmt.Sprintf("With %s, your servers fail over %s.", l.Name, l.Group.Condition()))
		}
		d.Files = append(d.Files, l.Files()...)
		for _, m := range l.Bugs() {
			check := results.Check{Lock: l.Series, Name: l.Series + ": " + m.Name, Status: results.Known, Words: m.Words, Run: m.Run, Incident: m.Name}
			check.Run = cmp.Or(l.Evidence(m.Name).Run, m.Run)
			check.Seen, check.Explore, check.Known = m.Runs, l.Explore, m.KnownBug()
			check.Runs = lists.Sum(l.Rows, func(row *Row) int { return row.Runs })
			if !r.Accepts(m) {
				check.Status, d.ExitCode = results.Failed, results.ExitUnexpected
				sentences = append(sentences, fmt.Sprintf("Bug in %s: %s.", l.Name, m.Title()))
			}
			d.Checks = append(d.Checks, check)
		}
		for _, check := range slices.Concat(r.untestedChecksOf(l), r.workChecksOf(l), r.jobChecksOf(l)) {
			d.Checks = append(d.Checks, check)
			if check.Status == results.Unanswered {
				d.EndsWith(results.ExitInconclusive)
			}
		}
		d.Cells = append(d.Cells, r.cellsOf(l)...)
		d.Outages = append(d.Outages, r.outagesOf(l)...)
		comebacks := r.comebacksOf(l)
		d.Checks = append(d.Checks, comebacks...)
		if slices.ContainsFunc(comebacks, func(c results.Check) bool { return c.Status == results.Failed }) {
			d.EndsWith(results.ExitAvailability)
			sentences = append(sentences, fmt.Sprintf("With %s, workers never recovered.", l.Name))
		}
		for _, m := range r.OpenDoubts(l) {
			d.Checks = append(d.Checks, results.Check{Lock: l.Series, Name: l.Series + ": " + m.Name, Status: results.Unanswered, Words: DoubtAbout(l, m), Run: m.Run})
			d.EndsWith(results.ExitInconclusive)
		}
	}
	for _, skip := range r.Skipped {
		if skip.IsNamed {
			d.Checks = append(d.Checks, results.Check{Name: skip.Kind + " is tested", Status: results.Unanswered, Words: skip.Why})
			d.EndsWith(results.ExitInconclusive)
		}
	}
	d.Faults = r.Settings.Faults
	d.Subject = strings.Join(d.Locks, ", ")
	if r.IsRandom() {
		d.Subject += " (random faults)"
	}
	if !r.Settings.IsCounter() {
		d.Subject += " (" + r.Settings.Workload + ")"
	}
	if d.Count(results.Unanswered) > 0 && r.Rounds > 0 {
		sentences = append(sentences, "Some tests are inconclusive.")
	}
	sentences = append(sentences, r.Sums())
	hasWrongWrites := slices.ContainsFunc(r.Rows, func(row *Row) bool { return row.WrongWrites > 0 })
	hasMistake := slices.ContainsFunc(r.Locks(), func(l *Lock) bool { return len(l.Bugs()) > 0 })
	hasPassed := r.NoAdvice == "" && r.Unfinished == "" && d.ExitCode == results.ExitExpected
	if hasPassed && hasWrongWrites && !hasMistake && r.Staging == nil {
		sentences = append(sentences, "The test passes, because faults cause wrong writes even with a correct lock.")
	}
	d.Answer = strings.TrimSpace(strings.Join(sentences, " "))
	if r.Unfinished != "" {
		d.Lacks(r.Unfinished)
	}
	return d
}

// IsInconclusive reports whether the test lacks more answers than those of its untested cells. Such a test gives no advice,
// even if another check has failed.
func (r *Result) IsInconclusive() bool {
	untested := lists.Sum(r.Locks(), func(l *Lock) int { return len(r.untestedChecksOf(l)) })
	return r.Describe().Count(results.Unanswered) > untested
}

// settings has all that may explain a change between two calls. The seed is left out, because each night has its own.
func (r *Result) settings() (all []results.Check) {
	add := func(flag string, value any) {
		words := strings.Trim(fmt.Sprint(value), "[].")
		if words == "" || words == "0s" {
			words = "none given"
		}
		all = append(all, results.Check{Name: "--" + flag, Words: words})
	}
	s := r.Settings
	add("on", r.World)
	add("workload", s.Workload)
	if s.Resource != "" {
		add("resource", s.Resource)
	}
	add("workers", s.Workers)
	add("ttl", s.TTL)
	add("work", s.LeastWork.String()+"-"+s.MostWork.String())
	add("rest", s.Rest)
	add("for", s.For)
	add("every", s.Every)
	add("faults", strings.Join(s.Faults, ","))
	if s.Cores != 0 {
		add("assume cores", s.Cores)
	}
	if r.Staging != nil {
		add("rate", r.Staging.Rate)
	}
	for _, l := range r.Locks() {
		guards := lists.Map(l.Rows, func(row *Row) string { return row.Guard })
		add("guard of "+l.Series, strings.Join(guards, ","))
		if l.Settings != nil { // the name may have the version of a library. Saved shards have this text
			add("locks "+l.Series, strings.ReplaceAll(strings.Join(l.Settings, " "), l.Name, "it"))
		}
	}
	return all
}

// checkOf never fails a row for its losses without a guard, because chance decides them.
func (r *Result) checkOf(row *Row) (results.Check, int) {
	check := results.Check{Lock: row.Series, Name: row.Series + ", guard " + row.Guard, Status: results.Passed, Words: harm(row.Counts)}
	if jobs := jobSums(row); jobs != "" {
		check.Words = jobs + " Apart from that, " + check.Words
	}
	if row.Wrong != nil {
		check.Run = row.Wrong.Run
	}
	p, code := row.Failure()
	if p != nil {
		check.Status, check.Words, check.Run = results.Unanswered, p.Words, p.Run
	}
	if code == results.ExitAvailability {
		check.Words += onCauses(row.Causes)
	}
	if code == results.ExitUnexpected || code == results.ExitAvailability {
		check.Status = results.Failed
		check.Brief = map[int]string{results.ExitUnexpected: "the data is wrong", results.ExitAvailability: "the work is stuck"}[code]
	}
	return check, code
}

// workChecksOf asks for each guard, and for each kind of fault, whether the work went on. A Known check fails only
// beside an earlier result in which it passed.
func (r *Result) workChecksOf(l *Lock) (all []results.Check) {
	if r.IsRandom() { // there, chance decides whether a fence gets stuck
		return nil
	}
	for _, row := range l.Rows {
		check := results.Check{Lock: l.Series, Name: l.Series + ", guard " + row.Guard + ": keeps working", Cell: l.Series + ", guard " + row.Guard, Status: results.Passed, Words: "it was never stuck"}
		if stuck := Cell(row.Trials).WithWork(trial.Stuck); len(stuck) > 0 {
			check.Status, check.Run, check.Words = results.Known, stuck[0].Run, "it was stuck after "+KindNamed(stuck[0].Kind).One()
			check.Brief = "the work is stuck"
			check.Disturbed = stuck.AreDisturbed() && len(row.StuckFences()) == 0
		}
		if p, _ := row.Failure(); row.Guarded && p == nil {
			all = append(all, check)
		}
	}
	for _, k := range r.KindsOn(l) {
		if l.Cell(k).WorstWork() != trial.Untested {
			all = append(all, r.workCheck(l, k, "during", trial.Down, trial.Stuck), r.workCheck(l, k, "after", trial.Stuck))
		}
	}
	return all
}

// untestedChecksOf has a check for each untested cell, unless a failed row explains them.
func (r *Result) untestedChecksOf(l *Lock) []results.Check {
	if r.IsRandom() || slices.ContainsFunc(l.Rows, func(row *Row) bool { p, _ := row.Failure(); return p != nil }) {
		return nil
	}
	return lists.Map(r.Untested(l), func(k *catalogue.Fault) results.Check {
		return results.Check{Lock: l.Series, Name: l.Series + ": " + k.Name + " is tested", Status: results.Unanswered, Words: l.Cell(k).Explain()}
	})
}

func (r *Result) workCheck(l *Lock, k *catalogue.Fault, when string, bad ...trial.Outcome) results.Check {
	cell := l.Cell(k).Deciding(bad[0])
	check := results.Check{Lock: l.Series, Name: fmt.Sprintf("%s: work %s %s", l.Series, when, k.Name), Cell: l.Series + ": " + k.Name, Status: results.Passed, Words: "the work went on, or resumed"}
	// If each worker still did jobs, chance decides whether one is late at the repair.
	onlyCrawled := func(t Trials) bool { return t.Work == trial.Down && !t.ShutOut }
	if failed := slices.DeleteFunc(cell.WithWork(bad...), onlyCrawled); len(failed) > 0 {
		check.Brief = "the work is " + string(failed.WorstWork())
		check.Status, check.Run = results.Known, failed[0].Run
		check.Disturbed = failed.AreDisturbed()
		check.Words = fmt.Sprintf("%s in %d of %d trials", failed.WorstWork(), failed.N(), cell.N()) + onCauses(failed.Sum().Causes)
	}
	return check
}

// cellsOf has what each staged fault did to the work. The rates say whether it broke the lock.
func (r *Result) cellsOf(l *Lock) (all []results.Check) {
	for _, k := range r.KindsOn(l) {
		all = append(all, results.Check{Lock: l.Series, Name: l.Series + ": " + k.Name + ", work", Words: string(l.Cell(k).WorstWork())})
	}
	return all
}

// outagesOf has the outages that healed by themselves.
func (r *Result) outagesOf(l *Lock) (all []results.Outages) {
	for _, k := range r.Kinds() {
		o := results.Outages{Lock: l.Series, Name: l.Series + ": " + k.Name}
		healed := l.Cell(k).Where(Trial.ShowsWork).WithWork(trial.Back, trial.Held)
		if usual := healed.Where(func(t Trial) bool { return t.Hold != trial.Stretched }); len(usual) > 0 { // a stretched hold shortens an outage
			healed = usual
		}
		o.Disturbed = healed.AreDisturbed()
		for _, t := range healed {
			o.Lengths = append(o.Lengths, t.Outages...)
			o.Stalled = max(o.Stalled, t.Stalled)
			o.Run = cmp.Or(o.Run, t.Run)
		}
		if o.Lengths != nil {
			all = append(all, o)
		}
	}
	return all
}

// comebacksOf has a check for each kind of failover behind one address, or one for the user's own Redis.
func (r *Result) comebacksOf(l *Lock) (all []results.Check) {
	add := func(name, when string, never int, run string) {
		check := results.Check{Lock: l.Series, Name: l.Series + ": workers come back" + name, Status: results.Passed, Words: "each worker recovered"}
		if never > 0 {
			check.Status, check.Run, check.Incident = results.Failed, run, NeverBack
			check.Words = fmt.Sprintf("With %s, %d of the workers never recovered%s", l.Name, never, when)
		}
		if never > 0 && slices.Contains(r.Accept, NeverBack) {
			check.Status = results.Known
		}
		all = append(all, check)
	}
	for _, k := range r.Kinds() {
		if s := l.Service(k); s != nil {
			add(", "+k.Name, " after "+k.One(), s.Never, s.Run)
		}
	}
	if r.Staging != nil && l.HasRun() {
		never, run := l.strandedOnStaging()
		add("", "", never, run)
		check := &all[len(all)-1]
		switch end := l.End(); {
		case end == nil || end.Cause == trial.Client:
		case end.Cause == trial.OldPrimary:
			check.Words = "With " + l.Name + ", workers stayed on the old primary"
		case never == 0:
			check.Status, check.Words = results.Unanswered, "this test says nothing about the client"
		}
		check.Words += l.timesOfDay()
	}
	return all
}

// timesOfDay lists the starts of the first outages and overlaps.
func (l *Lock) timesOfDay() (words string) {
	const most = 10
	var outages, stoppages, overlaps []string
	for _, x := range l.Interruptions() {
		outages = append(outages, x.At.Format(time.TimeOnly)+" for "+duration.Seconds(x.Length))
	}
	for _, row := range l.Rows {
		d := cmp.Or(row.Journal, &Journal{})
		for _, x := range d.Overlaps {
			overlaps = append(overlaps, d.Began.Add(x.From).Format(time.TimeOnly))
		}
		for _, x := range d.Stoppages {
			stoppages = append(stoppages, d.Began.Add(x.From).Format(time.TimeOnly)+" for "+duration.Seconds(x.Length))
		}
	}
	slices.Sort(overlaps)
	slices.Sort(stoppages)
	if stoppages != nil {
		words += ". No work: " + strings.Join(stoppages[:min(most, len(stoppages))], ", ")
	}
	if outages != nil {
		words += ". Outages: " + strings.Join(outages[:min(most, len(outages))], ", ")
	}
	if overlaps = slices.Compact(overlaps); overlaps != nil {
		words += ". Two holders: " + strings.Join(overlaps[:min(most, len(overlaps))], ", ")
	}
	return words
}

// End returns the most serious problem with which a run on the user's own Redis has ended. It is nil if all ended well.
func (l *Lock) End() *trial.Answer {
	for _, cause := range []trial.Cause{trial.LeftoverKey, trial.Denied, trial.Unreachable, trial.NoWrites, trial.OldPrimary, trial.Interfered, trial.Client} {
		for _, row := range l.Rows {
			if d := row.Journal; d != nil && d.End != nil && d.End.Cause == cause {
				return d.End
			}
		}
	}
	return nil
}

func (l *Lock) strandedOnStaging() (never int, run string) {
	for _, row := range l.Rows {
		if row.Stranded != nil {
			never += row.Stranded.Workers
			run = cmp.Or(run, row.Stranded.Run)
		}
	}
	return never, run
}

func (r *Result) ratesOf(l *Lock) (all []results.Rate) {
	if r.IsRandom() {
		return r.randomRates(l)
	}
	for _, k := range r.Kinds() {
		if l.Rate(k).Of == 0 {
			continue
		}
		counted := l.UndisturbedRate(k) // otherwise a calm night would look worse than a busy one
		lost := l.Cell(k).LockLost()    // only luck has prevented two holders
		rate := results.Rate{Lock: l.Series, Name: l.Series + ": " + k.Name, Broken: min(counted.Of, counted.N+lost.N()), Faults: counted.Of, Incident: k.Name, HasOneTry: r.Settings.SideBySide == 1}
		if x := l.Example(k.Name); x != nil {
			rate.Run = x.Run
		} else if len(lost) > 0 {
			rate.Run, rate.Incident = lost[0].Run, ""
		}
		all = append(all, rate)
	}
	return all
}

func harm(c Counts) string { return fmt.Sprintf("%d of %d writes were wrong", c.WrongWrites, c.Added) }

// Sums says how many jobs were damaged, and how many writes were wrong, without and with a guard.
func (r *Result) Sums() string {
	sentences := lists.NonZero(jobSums(r.Rows...))
	if r.HitsOnlyDatabase() {
		return cmp.Or(cmp.Or(sentences...), "No job of our test counter was repeated or lost.")
	}
	for _, guarded := range []bool{false, true} {
		var sum Counts
		stuck := ""
		for _, row := range r.Rows {
			if row.Guarded == guarded {
				if row.IsStuck() {
					stuck = ", and the work got stuck"
				}
				sum.Runs += row.Runs
				sum.Added += row.Added
				sum.WrongWrites += row.WrongWrites
			}
		}
		if sum.Runs > 0 {
			sentences = append(sentences, map[bool]string{false: "With the lock alone, ", true: "With a check in our test database, "}[guarded]+harm(sum)+stuck+".")
		}
	}
	return strings.Join(sentences, " ")
}
