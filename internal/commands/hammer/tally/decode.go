package tally

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/faults"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/program"
)

// This file reads a saved result, and upgrades that of an earlier release to today's types. No other code knows its age.

// The last Method of each older way to count.
const (
	withoutCauses  = 0 // 35e96a05 did not tell apart the incidents without a fault
	withoutTrials  = 1 // 9c4753b8 counted only two holders
	withoutStretch = 2 // 02f24b42 counted a stretched hold as work
	byStandstills  = 4 // up to 622013f7, an outage was a time in which workers asked and nobody worked
	withoutFields  = 5 // ab717201 had some facts only in sentences
)

// fields is a Result without its methods for JSON.
type fields Result

// UnmarshalJSON reads File.
func (r *Result) UnmarshalJSON(text []byte) error {
	const fixedRest = 100 * time.Millisecond // the rest and the retry of a file that names neither
	r.Settings.Rest, r.Settings.Retry = fixedRest, fixedRest
	if err := json.Unmarshal(text, (*fields)(r)); err != nil {
		return err
	}
	if r.Version != Version {
		return fmt.Errorf("version %d, this program reads version %d", r.Version, Version)
	}
	if len(r.Rows) == 0 || slices.Contains(r.Rows, nil) {
		return errors.New("expected a result of hammer with rows")
	}
	r.Picture = evidence.Picture
	for _, row := range r.Rows {
		if slices.Contains(row.Evidence, nil) {
			return errors.New("expected evidence, not null")
		}
		for i, t := range row.Trials { // ab717201 had only the sentence
			row.Trials[i].LockLost = t.Outcome != trial.Broke && t.Condition != ""
		}
	}
	if r.Method <= byStandstills {
		if err := r.upgradeStandstills(text); err != nil {
			return err
		}
	}
	if r.Method <= withoutFields {
		r.addFields()
	}
	for _, row := range r.Rows {
		r.upgradeSetup(row)
	}
	if r.Libraries == nil { // up to 0.12.0, only the command had them
		r.Libraries = lockspec.Releases(program.ParseCall(r.Command))
	}
	if r.Year != nil && r.Year.Method == 0 {
		r.upgradeYear()
	}
	r.renewAdvice()
	return nil
}

// caveatsOfYear returns those of an old estimate, which a new count of the table does not remove.
func (r *Result) caveatsOfYear() []string {
	if r.Year == nil || r.Year.Method > 0 {
		return nil
	}
	return []string{"An earlier release saved this estimate. It counted each fault of a server as one violation at most, so its violations may be too few."}
}

// upgradeYear gives each downtime of 0.12.0 and earlier both of its ends.
func (r *Result) upgradeYear() {
	for i, col := range r.Year.Columns {
		e := &r.Year.Columns[i].Without
		e.Low, e.High = cmp.Or(e.Low, max(0, e.Mean-col.Below)), max(e.Mean, e.High)
	}
	r.Caveats = lists.AppendNew(r.Caveats, r.caveatsOfYear()...)
}

// MarshalJSON also writes the fields of a saved file that today's types lack.
func (r *Result) MarshalJSON() ([]byte, error) {
	if r.unread == nil {
		return json.Marshal((*fields)(r))
	}
	tree, err := r.asTree()
	if err != nil {
		return nil, err
	}
	return json.Marshal(withUnread(tree, r.unread))
}

func (r *Result) asTree() (any, error) {
	text, err := json.Marshal((*fields)(r))
	if err != nil {
		return nil, err
	}
	return treeOf(text)
}

func treeOf(text []byte) (tree any, err error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	return tree, decoder.Decode(&tree)
}

// unreadOf returns the parts of some saved JSON that were not read.
func unreadOf(saved, read any) any {
	switch saved := saved.(type) {
	case map[string]any:
		read, _ := read.(map[string]any)
		for key, value := range saved {
			if _, isRead := read[key]; !isRead {
				continue
			}
			if saved[key] = unreadOf(value, read[key]); saved[key] == nil {
				delete(saved, key)
			}
		}
		if len(saved) > 0 {
			return saved
		}
	case []any:
		read, _ := read.([]any)
		for i := range min(len(saved), len(read)) {
			saved[i] = unreadOf(saved[i], read[i])
		}
		if slices.ContainsFunc(saved, func(x any) bool { return x != nil }) {
			return saved
		}
	}
	return nil
}

// withUnread is the reverse of unreadOf.
func withUnread(tree, unread any) any {
	switch tree := tree.(type) {
	case nil:
		return unread
	case map[string]any:
		unread, _ := unread.(map[string]any)
		for key, value := range unread {
			tree[key] = withUnread(tree[key], value)
		}
	case []any:
		unread, _ := unread.([]any)
		for i := range min(len(tree), len(unread)) {
			tree[i] = withUnread(tree[i], unread[i])
		}
	}
	return tree
}

// releasedSetup has the fields of a Setup that only 0.11.0 and earlier have written.
type releasedSetup struct {
	// SparesSentinel is set if a server died and hung without the Sentinel on its machine.
	SparesSentinel bool `json:"spares_sentinel,omitempty"`
	// AgainstSilence is the sentence that Wait has replaced.
	AgainstSilence string `json:"against_silence,omitempty"`
}

// upgradeSetup turns releasedSetup into today's fields, and removes the advice for a client that was only guessed.
func (r *Result) upgradeSetup(row *Row) {
	row.Wait, row.AgainstSilence = cmp.Or(row.Wait, row.releasedWait()), ""
	caveat := "With " + row.Lock + ", the Sentinel of a dead or hung server kept running. If it fails too, a worker that was connected to it is down for minutes."
	for _, t := range row.Trials {
		isTooShort := t.Outcome == trial.Back && (t.Kind == catalogue.Crash.Name || t.Kind == catalogue.ServerPause.Name)
		if isTooShort && row.SparesSentinel && row.HasOwnTimeouts && !slices.Contains(r.Caveats, caveat) {
			r.Caveats = append(r.Caveats, caveat)
		}
	}
	for i := 0; r.Year != nil && i < len(r.Year.Columns); i++ {
		if col := &r.Year.Columns[i]; col.Name == row.Lock && row.Client == "" {
			col.Untried = nil
		}
	}
}

// releasedWait is for a result that has only the sentence. The earliest ones do not name the client.
func (row *Row) releasedWait() Wait {
	switch {
	case row.AgainstSilence == "":
		return ""
	case row.Client == deployment.Redsync, row.Client == "" && strings.HasPrefix(row.Series, "redlock"):
		return ForEachServer
	}
	return ForTimeout
}

// standstills has the fields of 622013f7 and earlier that an upgrade needs.
type standstills struct {
	Rows []struct {
		Trials []struct {
			WorkersDown int `json:"workers_down"`
			Slower      float64
		}
	}
	Year struct {
		Locks []struct {
			Recipe bool
			Slow   annual.Estimate `json:"minutes_slow"`
		}
	}
}

func (r *Result) upgradeStandstills(text []byte) error {
	var old standstills
	saved, errSaved := treeOf(text)
	read, errRead := r.asTree()
	if err := cmp.Or(errSaved, errRead, json.Unmarshal(text, &old)); err != nil {
		return err
	}
	r.unread, r.Picture = unreadOf(saved, read), "porcupine-first.html"
	r.Caveats = append(r.Caveats, "An earlier release saved this test. Its outages are the times in which no worker at all could work, so they may be too short.")
	if r.Method == withoutStretch {
		r.Caveats = append(r.Caveats, "It also counted a stretched hold as work.")
	}
	for i, row := range r.Rows {
		row.HasOwnTimeouts = true // each cell had its time
		row.renameCauses()
		for n := range row.Trials {
			t, degree := &row.Trials[n], old.Rows[i].Trials[n]
			if words := map[trial.Outcome]string{
				"slow":        "the work was up to " + slowdown(degree.Slower),
				"partly-down": fmt.Sprintf("%d of %d workers were down", degree.WorkersDown, r.Settings.Workers),
			}[t.Work]; words != "" {
				if t.Outcome == t.Work {
					t.Outcome = trial.Down
				}
				t.Work, t.Saw = trial.Down, words
			} else {
				t.ShutOut = t.Work == trial.Down
			}
		}
		if r.Method == withoutCauses {
			row.fillIn()
		}
		if r.Method <= withoutTrials {
			row.addTrialsOfRates()
			r.NoAdvice = "An earlier release saved this test. It did not record whether the work went on, so it supports no advice. Repeat it."
			r.Caveats = []string{`In this table, "ok" only means that one worker at a time had the lock.`}
		}
	}
	for i, was := range old.Year.Locks {
		col := &r.Year.Columns[i]
		if was.Recipe {
			col.Cure = &deployment.Advice{Client: deployment.Redsync, Against: deployment.LostMinority}
		}
		if was.Slow.Mean >= 1 {
			r.Caveats = append(r.Caveats, fmt.Sprintf("With %s, the work was also slow for %.0f minutes a year.", col.Name, was.Slow.Mean))
		}
	}
	return nil
}

// fillIn computes the counts that 35e96a05 did not save. It called each overlap without a fault one of two valid leases.
func (c *Counts) fillIn() {
	c.Worked = c.Plot.Length
	c.WrongWrites = c.Damage
	c.Broken = map[string]int{}
	for kind, n := range c.Faults {
		c.Broken[kind] = min(n, c.Incidents[kind].N)
	}
	if harm, hasHappened := c.Incidents[NoFault.Name]; hasHappened {
		c.Incidents[Unexplained.Name] = harm
		delete(c.Incidents, NoFault.Name)
	}
	for i, x := range c.Examples {
		if x.Kind == NoFault.Name {
			c.Examples[i].Kind = Unexplained.Name
		}
	}
}

// addTrialsOfRates gives each counted fault a trial that says nothing about the work.
func (c *Counts) addTrialsOfRates() {
	for _, kind := range slices.Sorted(maps.Keys(c.Faults)) {
		broken := min(c.Faults[kind], c.Broken[kind])
		for _, t := range []Trials{
			{Trial: Trial{Kind: kind, Outcome: trial.Broke, Work: trial.Untested}, N: broken},
			{Trial: Trial{Kind: kind, Outcome: trial.Held, Work: trial.Untested}, N: c.Faults[kind] - broken},
		} {
			if t.N > 0 {
				c.addTrials(t)
			}
		}
	}
}

// renameCauses gives the causes of 0.10.0 and earlier their names of today.
func (row *Row) renameCauses() {
	row.Incidents = withRenamedKeys(row.Incidents)
	if row.Random != nil {
		row.Random.With = withRenamedKeys(row.Random.With)
	}
	for i, x := range row.Examples {
		row.Examples[i].Kind = checker.CauseNamed(x.Kind)
	}
	for _, e := range row.Evidence {
		e.Kind = checker.CauseNamed(e.Kind)
	}
	for i, name := range row.NotApplicable {
		row.NotApplicable[i] = checker.CauseNamed(name)
	}
}

func withRenamedKeys[T any](byCause map[string]T) map[string]T {
	renamed := map[string]T{}
	for name, x := range byCause {
		renamed[checker.CauseNamed(name)] = x
	}
	return renamed
}

// addFields derives the fields that 0.11.0 and earlier lack.
func (r *Result) addFields() {
	for _, l := range r.Locks() {
		folder := scenario.Word(l.Series)
		for _, row := range l.Rows {
			for _, run := range row.savedRuns() {
				if name, _, isFound := strings.Cut(run, ".hammer"); isFound {
					folder = name
				}
			}
		}
		for _, row := range l.Rows {
			row.Folder = cmp.Or(row.Folder, folder)
		}
	}
	for _, row := range r.Rows {
		for i, t := range row.Trials {
			isLeaseBound := t.Kind == catalogue.HolderCrash.Name || t.Kind == catalogue.LateCommand.Name
			row.Trials[i].WaitedForLease = t.WaitedForLease || isLeaseBound && t.Work == trial.Held && t.Longest >= time.Second
		}
		if d := row.Journal; d != nil {
			d.SawFailover = d.SawFailover || d.NewPrimaries != nil
			for i, a := range d.Absences {
				d.Absences[i].ReadOnly = trial.IsReadOnly(a.Error)
			}
		}
	}
}

// AddExhibits draws the evidence that 622013f7 and earlier did not save. count counts a kept run, or returns nil.
func (r *Result) AddExhibits(count func(run string) *Counts) {
	if r.Method > byStandstills {
		return
	}
	_ = concurrent.Each(r.Locks(), func(l *Lock) error {
		for _, row := range l.Rows {
			for _, run := range row.savedRuns() {
				if again := count(run); again != nil {
					row.takeExhibits(again, run, r.Method)
				}
			}
		}
		return nil
	})
}

func (c *Counts) takeExhibits(again *Counts, run string, method int) {
	for i, x := range c.Examples {
		if j := slices.IndexFunc(again.Examples, func(y Incident) bool { return y.At == x.At || y.Kind == x.Kind && y.At < x.Until && x.At < y.Until }); x.Run == run && j >= 0 {
			c.Examples[i].Exhibit = again.Examples[j].Exhibit
		}
	}
	for i, m := range c.Bugs {
		if j := slices.IndexFunc(again.Bugs, func(n Bug) bool { return n.Name == m.Name }); m.Run == run && j >= 0 {
			c.Bugs[i].Exhibit = again.Bugs[j].Exhibit
		}
	}
	for i, saved := range c.Trials {
		if alike := Cell(again.Trials).Where(func(t Trial) bool { return isSavedAs(t, saved.Trial, method) }); saved.Run == run && len(alike) > 0 {
			c.Trials[i].Exhibit = alike.WorstTrials().Exhibit
		}
	}
}

// isSavedAs reports whether an earlier release may have saved a trial so, with any outcome for its work.
func isSavedAs(t, saved Trial, method int) bool {
	isAlike := func(o trial.Outcome) bool { return (t.Outcome == o) == (saved.Outcome == o) }
	isSameHold := method <= withoutStretch || t.Hold == saved.Hold && t.StuckFence == saved.StuckFence
	return t.Kind == saved.Kind && isSameHold && isAlike(trial.Broke) && isAlike(trial.Untested)
}

// Upgraded returns the scenario of a round with the key random_faults. 0.11.0 and earlier marked such a round only by its
// description, and 0.9.0 a shrunk one only by its name.
func Upgraded(s *scenario.Scenario) *scenario.Scenario {
	name := path.Base(s.Name)
	isNamedAfterCause := slices.ContainsFunc(Causes(), func(k *catalogue.Fault) bool { return k.Name == checker.CauseNamed(name) }) ||
		slices.ContainsFunc(checker.IDs(), func(id string) bool { return strings.HasPrefix(name, id) })
	upgraded := *s
	upgraded.RandomFaults = s.RandomFaults || s.About == "workers hammer the resource under random faults" || isNamedAfterCause ||
		slices.ContainsFunc(s.Faults, func(f faults.Spec) bool { return f.Row == plan.Random.Name })
	return &upgraded
}

// slowdown words a factor with at most two digits that are not 0, as in "40× slower".
func slowdown(factor float64) string {
	unit := math.Pow(10, max(0, math.Floor(math.Log10(factor))-1))
	return fmt.Sprintf("%.0f× slower", math.Round(factor/unit)*unit)
}
