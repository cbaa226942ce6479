package results

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/text/prose"
)

// ResultFile has the Result of a call, without its checks. The call writes it before its work and again at its
// end, so a call that was killed is incomplete. Releases up to 37bea4d4 did not write it.
const ResultFile = "result.json"

// The name and version of the format of ResultFile.
const (
	ResultFormat  = "lockchaos-result"
	ResultVersion = 1
)

// Kind says which command made a result.
type Kind string

// The kinds of results. A sweep is chaos run with --seeds.
const (
	KindRun     Kind = "run"
	KindSweep   Kind = "sweep"
	KindExplore Kind = "explore"
	KindVersus  Kind = "versus"
	KindApp     Kind = "app"
	KindHammer  Kind = "hammer"
)

// Result is the shape that all kinds of results have. Package resultstore reads it from a folder.
type Result struct {
	Format  string `json:"format,omitempty"`
	Version int    `json:"version,omitempty"`

	Kind Kind `json:"kind"`
	// Name tells the parts of a suite apart. Other results have none.
	Name string `json:"name,omitempty"`
	// Subject says what was tested. It has no version of a library, so it stays the same after an upgrade. It
	// is empty for scenarios outside a suite. Lock replaced the locks of the scenarios.
	Subject string    `json:"subject"`
	Lock    string    `json:"lock,omitempty"`
	World   string    `json:"world,omitempty"`
	Shard   *Shard    `json:"shard,omitempty"`
	Started time.Time `json:"started,omitzero"`
	// Commit is that of the user's repository, if the call began in one.
	Commit string `json:"commit,omitempty"`
	// Clean is set if no file of that commit had changed.
	Clean bool `json:"clean,omitempty"`
	// Call has the arguments of chaos that repeat a search, a comparison or a part of a suite.
	Call []string `json:"call,omitempty"`
	// SuiteFile is the file of the suite, as the user has named it. It has the values that a redacted copy lacks.
	SuiteFile string `json:"suite_file,omitempty"`

	Answer string `json:"answer"`
	// Complete is set if all planned work was done. Otherwise Gap says why not.
	Complete bool   `json:"complete"`
	Gap      string `json:"gap,omitempty"`
	// Unended is set if the gap is that the call has not recorded its end. GapInPart is set if it is that of a part.
	Unended   bool `json:"unended,omitempty"`
	GapInPart bool `json:"gap_in_part,omitempty"`
	// WrongFlag names the flag whose value has ended the call, if Gap is about one.
	WrongFlag string `json:"wrong_flag,omitempty"`
	// ExitCode is 0 only if the result is complete, and proves something.
	ExitCode int `json:"exit_code"`
	// Page is the path of the saved page within the folder. It is empty if the result has no data.
	Page   string  `json:"page,omitempty"`
	Checks []Check `json:"checks,omitempty"`
	// Year is the annual estimate of a hammer, as in its own file. Like Checks, it is only in a report.
	Year    any `json:"year,omitempty"`
	Details `json:"-"`

	// Parts are the scenarios, searches and comparisons of a suite. Elsewhere lists those of other shards.
	Parts     []*Result `json:"parts,omitempty"`
	Elsewhere []*Result `json:"elsewhere,omitempty"`

	// Dir is the folder. RunDirs is set for runs that were gathered from several folders.
	Dir     string   `json:"-"`
	RunDirs []string `json:"-"`
}

// Details come from a command's own file, such as hammer.json. ResultFile does not have them.
type Details struct {
	// Method is higher in a release that tests more widely. Libraries has the versions that a hammer has tested. Together
	// they tell a failure that only a newer release reveals from a new one.
	Method    int
	Libraries []string
	// Rates and Outages fail no result. They matter only beside those of an earlier one.
	Rates   []Rate
	Outages []Outages
	// Cells has the outcome of each staged fault for each lock, and each setting under the name of its flag, in Words.
	Cells []Check
	// Settings lists each setting that such a cell sums up, under the name of the cell. Results up to 0.11.0 lack it.
	Settings map[string][]string
	// Bugs has the bugs of a search, each with its trigger, its source line and its fix.
	Bugs []Bug
	// Locks has the locks of a hammer.
	Locks []string
	// Faults has the kinds of fault that a hammer has planned.
	Faults []string
	// Decision begins the answer of a hammer or a comparison, in whole sentences.
	Decision string
	// Table has the cells of a hammer, and Program the commit of chaos that has run it.
	Table   []Cell
	Program string
	// Files has the names of the failure files that a hammer has saved in its folder.
	Files []string
}

// Check is one question that a result answers: a run, a cause of a search, a cell of versus, or an
// experiment of app.
type Check struct {
	// Name is the same in each result of a subject.
	Name   string `json:"name"`
	Status Status `json:"status"`
	// Lock is one of Result.Locks, with which Name begins. It is "" if the check concerns no single lock.
	Lock string `json:"-"`
	// Cell is the Name of the Cell that shows the check, if that differs from its own name.
	Cell  string `json:"-"`
	Words string `json:"words,omitempty"`
	// Run is the folder of a saved run that shows it, within the folder of the result.
	Run string `json:"run,omitempty"`
	// Bug is set for a cause of a search. For a reader, all checks of one bug count as one.
	Bug string `json:"bug,omitempty"`
	// Incident names the failure, if its run has several. See Manifest.Incident.
	Incident string `json:"incident,omitempty"`
	// Known is the entry of the list of known bugs that explains the failure, or nil.
	Known *KnownBug `json:"known,omitempty"`
	// Tested describes the lock and its settings in a check of versus. It serves like Result.Libraries.
	Tested string `json:"-"`
	// Brief names a failure in a few words, for its Cell.
	Brief string `json:"-"`
	// Disturbed is set for a Known check that only disturbed trials show.
	Disturbed bool `json:"-"`
	// For a bug that a hammer has found, Seen of the lock's Runs had it. Explore is the command that searches for its fix.
	Seen, Runs int    `json:"-"`
	Explore    string `json:"-"`
}

// Title names the check for a reader.
func (c Check) Title() string { return c.Known.Title(c.Name) }

// Cell is one cell of the table of a hammer. Tone is its class on a page.
type Cell struct {
	Lock, Row, Text, Tone string
	// Name is the name of the Rate or Check behind the cell, or "".
	Name string
	// Anchor is the ID of its evidence on the page of the result, or "".
	Anchor string
	// IsBlank is set if the row does not apply to the lock. IsZero is set if it counts something that never happened.
	IsBlank, IsZero bool
}

// Rate says how often one kind of fault broke one lock.
type Rate struct {
	// Name and Lock are as in Check.
	Name, Lock string

	Broken, Faults int
	// HasOneTry is set if the test tried each fault only once, so that this try must decide.
	HasOneTry bool `json:",omitempty"`
	// Run and Incident lead to the first break, as in Check.
	Run, Incident string
	// OfRounds is set for random faults, and says what the broken rounds had. Faults then counts rounds. File is the
	// failure file of the first break, within the folder of the result.
	OfRounds string `json:",omitempty"`
	File     string `json:",omitempty"`
}

// Outages has the outages that one kind of fault caused with one lock. Name, Lock and Run are as in Rate.
type Outages struct {
	Name, Lock, Run string
	Lengths         []time.Duration
	// Stalled is the most that the recorded stalls of the machine have added to one of them.
	Stalled time.Duration `json:",omitempty"`
	// Disturbed is set if all their trials were disturbed. A stall may then have cost more than its length, as by a timeout.
	Disturbed bool `json:",omitempty"`
}

// ByBug returns the checks, with one for all causes of a bug.
func (r *Result) ByBug() (all []Check) {
	for _, c := range r.Checks {
		if c.Bug != "" && slices.ContainsFunc(all, func(earlier Check) bool { return earlier.Bug == c.Bug }) {
			continue
		}
		c.Name = cmp.Or(c.Bug, c.Name)
		all = append(all, c)
	}
	return all
}

// Status is the outcome of a Check or a Result.
type Status string

// Only a check can be Known: the lock failed, but this is accepted or a limit of its design.
const (
	Passed     Status = "passed"
	Known      Status = "known"
	Failed     Status = "failed"
	Unanswered Status = "incomplete"
)

// Status returns Passed, Failed or Unanswered. A failure counts even in an incomplete result.
func (r *Result) Status() Status {
	failedPart := slices.ContainsFunc(r.Parts, func(p *Result) bool { return p.Status() == Failed })
	switch {
	case r.ExitCode == ExitUnexpected || r.ExitCode == ExitAvailability || r.Count(Failed) > 0 || failedPart:
		return Failed
	case r.ExitCode != ExitExpected || !r.Complete:
		return Unanswered
	}
	return Passed
}

// Count returns the number of checks with a status.
func (r *Result) Count(s Status) (n int) {
	for _, c := range r.ByBug() {
		if c.Status == s {
			n++
		}
	}
	return n
}

// Lacks marks the result as incomplete. The first reason stays.
func (r *Result) Lacks(gap string) {
	r.Complete, r.Gap = false, cmp.Or(r.Gap, gap)
	r.EndsWith(ExitInconclusive)
}

// EndsWith takes an exit code if it is worse than that of the result. Unlike Worse, it knows the exit
// codes of a whole call.
func (r *Result) EndsWith(code int) {
	order := []int{ExitExpected, ExitAvailability, ExitInconclusive, ExitHarness, ExitUsage, ExitUnexpected, ExitInterrupted}
	if !slices.Contains(order, code) {
		code = ExitHarness
	}
	if slices.Index(order, code) > slices.Index(order, r.ExitCode) {
		r.ExitCode = code
	}
}

// Join derives the answer of a result from its parts.
func (r *Result) Join() {
	by := map[Status][]string{}
	for _, p := range r.Parts {
		by[p.Status()] = append(by[p.Status()], prose.Titled(p.Title()))
		r.EndsWith(p.ExitCode)
		if !p.Complete {
			r.GapInPart = r.GapInPart || r.Gap == ""
			r.Lacks(p.Title() + ": " + p.Gap)
		}
	}
	r.Answer = fmt.Sprintf("%d of %d tests passed.", len(by[Passed]), len(r.Parts))
	if names := by[Failed]; names != nil {
		r.Answer += " Failed: " + strings.Join(names, "; ") + "."
	}
	if names := by[Unanswered]; names != nil {
		r.Answer += " Inconclusive: " + strings.Join(names, "; ") + "."
	}
}

// Leaves returns the results without parts: the result itself, or those below it.
func (r *Result) Leaves() []*Result {
	if r.Parts == nil {
		return []*Result{r}
	}
	var all []*Result
	for _, p := range r.Parts {
		all = append(all, p.Leaves()...)
	}
	return all
}

// Title names the kind and the subject, such as "search redsync-mutex".
func (r *Result) Title() string {
	subject := cmp.Or(r.Name, r.Subject)
	switch {
	case r.Kind == "":
		return "unknown result"
	case r.Kind == KindRun && r.Subject == "" && r.Parts != nil:
		return "results"
	case r.Kind == KindRun && (r.Name != "" || r.Subject == ""):
		return "scenarios"
	}
	return r.Kind.Noun() + " " + subject
}

// Noun returns the word for one result of the kind.
func (k Kind) Noun() string {
	return cmp.Or(map[Kind]string{KindRun: "suite", KindExplore: "search", KindVersus: "comparison", KindApp: "application"}[k], string(k))
}

// Folder returns the name of the folder of a part, within that of its suite.
func (r *Result) Folder() string {
	if r.Kind == KindRun {
		return r.Name
	}
	return string(r.Kind) + "." + r.Name
}

// LiesIn sets the folder of the result, and those of its parts.
func (r *Result) LiesIn(dir string) {
	r.Dir = dir
	for _, p := range r.Parts {
		p.Dir = filepath.Join(dir, p.Folder())
	}
}

// Series is equal for results that answer the same question at different times.
type Series struct {
	Kind                 Kind
	Subject, Lock, World string
	Shard                Shard
}

// Series returns the series of the result.
func (r *Result) Series() Series {
	s := Series{Kind: r.Kind, Subject: r.Subject, Lock: r.Lock, World: r.World}
	if r.Shard != nil {
		s.Shard = *r.Shard
	}
	return s
}

// Baselines returns the tests for an earlier result to compare r with, the best first. compare and the trend both
// take the newest result that passes the first test that any passes. The trend offers only its green results.
func (r *Result) Baselines() []func(*Result) bool {
	return []func(*Result) bool{
		func(a *Result) bool { return a.Series() == r.Series() && a.Complete },
		func(a *Result) bool { return a.Series() == r.Series() },
		func(a *Result) bool { return r.Continues(a) && a.Complete },
		r.Continues,
		func(a *Result) bool { return a.Kind == r.Kind },
	}
}

// Continues reports whether a hammer is an earlier one with other locks: they share a lock, or the only lock was replaced.
func (r *Result) Continues(a *Result) bool {
	withoutLocks := func(x *Result) Series {
		s := x.Series()
		s.Subject = strings.TrimPrefix(s.Subject, strings.Join(x.Locks, ", "))
		return s
	}
	sharesALock := slices.ContainsFunc(r.Locks, func(l string) bool { return slices.Contains(a.Locks, l) })
	return (sharesALock || len(r.Locks) == 1 && len(a.Locks) == 1) && withoutLocks(r) == withoutLocks(a)
}
