package app

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/page"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/redact"
)

// File has a Report or a Comparison as JSON, in the folder of a result.
const File = "report.json"

// Describe reads the text of File into the shape of all results.
func Describe(text []byte) (*results.Result, error) {
	var twice Comparison
	if err := input.JSON(text, &twice); err != nil {
		return nil, err
	}
	if len(twice.Command) == 0 {
		return nil, errors.New("it names no command")
	}
	if twice.Verdict != "" {
		return twice.describe()
	}
	var experiments Report
	if err := input.JSON(text, &experiments); err != nil {
		return nil, err
	}
	return experiments.describe(), nil
}

// Heading returns the kind and the subject of the result of a command. It keeps the values of that command out of reports.
func Heading(command []string, twice bool) *results.Result {
	redact.Learn(command)
	r := &results.Result{Kind: results.KindApp, Subject: shorten(strings.Join(command, " "))}
	if twice {
		r.Subject += ", twice"
	}
	return r
}

func concluded(r *results.Result, conclusion string, damage, answered bool) *results.Result {
	r.Answer, r.Page, r.Complete = conclusion, page.File, true
	if damage {
		r.EndsWith(results.ExitUnexpected)
	}
	if !answered {
		r.Lacks("nothing was proved")
	}
	return r
}

func (r *Report) describe() *results.Result {
	d := Heading(r.Command, false)
	for _, o := range r.Trials {
		for _, a := range o.Answers {
			c := results.Check{Name: string(a.Fault) + ": " + a.Lock, Status: results.Passed, Words: string(a.Verdict) + ". " + strings.Join(a.Evidence, " ")}
			switch a.Verdict {
			case NotFenced:
				c.Status = results.Failed
			case NoAnswer, Untested:
				c.Status = results.Unanswered
			}
			if c.Status != results.Unanswered || !r.Answered() { // otherwise other experiments outweigh it
				d.Checks = append(d.Checks, c)
			}
		}
	}
	return concluded(d, r.Conclusion(), r.Broken(), r.Answered())
}

func (c *Comparison) describe() (*results.Result, error) {
	explained := c.Verdict == NoAnswer && len(c.Open) > 0
	if c.Verdict != Damage && c.Verdict != NoDamage && !explained {
		return nil, fmt.Errorf("verdict %q: expected %s, %s, or %s with a reason", c.Verdict, Damage, NoDamage, NoAnswer)
	}
	d := Heading(c.Command, true)
	redact.Call(c.Call) // it learns the values
	for _, fault := range append(lists.Map(c.Stops, func(s Stop) verdict.Experiment { return s.Fault }), c.Faults...) {
		if checkNames[fault] == "" {
			return nil, fmt.Errorf("fault %q: expected one of %q", fault, verdict.Experiments)
		}
	}
	for _, fault := range c.Faults {
		check := results.Check{Name: checkNames[fault], Status: results.Passed}
		// Stops are no checks of their own, because their names have values that differ in each call.
		switch damage := c.DamageIn(fault); {
		case damage != nil:
			check.Status, check.Words = results.Failed, "damage at the stop "+shorten(damage.At)+"."+damage.explanation()
			if c.Call != nil {
				check.Run, check.Incident = ".", string(fault)
			}
		case slices.Contains(c.Inconclusive, fault):
			check.Status, check.Words = results.Unanswered, cmp.Or(c.reasons(), "a step is unclear, see the report")
		}
		d.Checks = append(d.Checks, check)
	}
	return concluded(d, c.Conclusion(), c.Verdict == Damage, c.Verdict != NoAnswer), nil
}

var checkNames = map[verdict.Experiment]string{verdict.Overlap: "two overlapping copies", verdict.LostReply: "a lost reply", verdict.Kill: "a killed job"}

// OpenComparison reads the result of Lab.Twice in a folder. It returns nil for the result of Lab.Do.
func OpenComparison(dir string) (*Comparison, error) {
	var c Comparison
	if err := results.Load(dir, File, &c); err != nil || c.Verdict == "" {
		return nil, err
	}
	if _, err := c.describe(); err != nil {
		return nil, &results.FileError{Path: filepath.Join(dir, File), Err: err}
	}
	return &c, nil
}
