package tally

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/results"
)

// Failure returns the problem of a row that decides the exit code, and that code. An unguarded row may lose updates.
func (row *Row) Failure() (*Problem, int) {
	switch {
	case row.Guarded && row.Wrong != nil:
		return &Problem{"the data is wrong despite the guard: " + row.Wrong.Words, row.Wrong.Run}, results.ExitUnexpected
	case row.Error != nil:
		return row.Error, results.ExitHarness
	case row.Gap != nil:
		return row.Gap, results.ExitInconclusive
	case row.Stuck != nil:
		return &Problem{"the lock stayed stuck: " + row.Stuck.Words, row.Stuck.Run}, results.ExitAvailability
	case row.Runs == 0:
		return &Problem{Words: "no run has ended"}, results.ExitInconclusive
	}
	return nil, results.ExitExpected
}

// Describe returns the call in the shape of all results, with a check for each row. Chance decides how much an
// unguarded row loses, so its losses are in the words of its check, and never change its status.
func (r *Result) Describe() *results.Result {
	d := &results.Result{Kind: results.KindHammer, World: r.World, Started: r.Started, Complete: true, Page: Page}
	var locks []string
	for _, row := range r.Rows {
		if !slices.Contains(locks, row.Series) {
			locks = append(locks, row.Series)
		}
		check := results.Check{Name: row.Series + ", guard " + row.Guard, Status: results.Passed, Words: r.harm(row.Counts)}
		if row.Wrong != nil {
			check.Run = row.Wrong.Run
		}
		p, code := row.Failure()
		if p != nil {
			check.Status, check.Words, check.Run = results.Unanswered, p.Words, p.Run
		}
		if code == results.ExitUnexpected || code == results.ExitAvailability {
			check.Status = results.Failed
		}
		d.Checks, d.ExitCode = append(d.Checks, check), results.Worse(d.ExitCode, code)
	}
	d.Subject = strings.Join(locks, ", ")
	if !r.Settings.IsCounter() {
		d.Subject += " (" + r.Settings.Workload + ")"
	}
	d.Answer = r.sums()
	if r.Unfinished != "" {
		d.Lacks(r.Unfinished)
	}
	return d
}

func (r *Result) harm(c Counts) string {
	if r.Settings.IsCounter() {
		return fmt.Sprintf("%d of %d updates were lost", c.Lost, c.Added)
	}
	return fmt.Sprintf("%d of %d writes damaged the data", c.Damage, c.Added)
}

func (r *Result) sums() string {
	var sentences []string
	for _, guarded := range []bool{false, true} {
		var sum Counts
		for _, row := range r.Rows {
			if row.Guarded == guarded {
				sum.Runs += row.Runs
				sum.Added += row.Added
				sum.Lost += row.Lost
				sum.Damage += row.Damage
			}
		}
		if sum.Runs > 0 {
			sentences = append(sentences, map[bool]string{false: "With the lock alone, ", true: "With a guard, "}[guarded]+r.harm(sum)+".")
		}
	}
	return strings.Join(sentences, " ")
}
