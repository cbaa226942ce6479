package answer

import (
	"strings"
	"testing"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/odds"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/libraries/knownbug"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/repo"
)

// These tests take evidence out of the README's example, and expect the words that rest on it to go, too.

func example(t *testing.T) (r *tally.Result) {
	t.Helper()
	if err := results.Load(repo.Path("results/example"), "hammer.json", &r); err != nil {
		t.Fatal(err)
	}
	return r
}

// withTrials changes the trials of one fault, in all locks.
func withTrials(r *tally.Result, k *catalogue.Fault, change func(*tally.Trials)) *tally.Result {
	for _, row := range r.Rows {
		for i := range row.Trials {
			if row.Trials[i].Kind == k.Name {
				change(&row.Trials[i])
			}
		}
	}
	return r
}

func setUpOf(r *tally.Result, lock string) string {
	return tableOf(r).onSetUp(r.Lock(lock), []*catalogue.Fault{catalogue.Pause, catalogue.LateWrite})
}

func notesOf(r *tally.Result, k *catalogue.Fault) string {
	return joined(tableOf(r).faultCell(r.Lock(redlock5), k).Notes...)
}

const redlock5 = "Redlock (5)"

func expectWords(t *testing.T, text string, has, lacks string) {
	t.Helper()
	if !strings.Contains(text, has) || strings.Contains(text, lacks) {
		t.Errorf("expected %q without %q:\n%s", has, lacks, text)
	}
}

func TestOnlyADiagnosisBlamesRedsyncForAnOutage(t *testing.T) {
	r := example(t)
	expectWords(t, setUpOf(r, redlock5), "each other fault, because redsync waited for a server or had a known bug.", "only")
	expectWords(t, notesOf(r, catalogue.ServerPause), "redsync waited", "still acquires") // the hang had no grant

	withTrials(r, catalogue.ServerPause, func(x *tally.Trials) { x.Causes = nil })
	expectWords(t, setUpOf(r, redlock5), "was down after a hung server", "hung server, because")
	if notes := notesOf(r, catalogue.ServerPause); notes != "" {
		t.Errorf("an outage without a cause has the note %q", notes)
	}
}

func TestTheNoteOnOurWrapperNamesTheFaultThatItMet(t *testing.T) {
	r := example(t)
	expectWords(t, notesOf(r, catalogue.Partition), "wrapper survived a dead server", "fixes")

	withTrials(r, catalogue.CrashWithSettings, func(x *tally.Trials) { x.Outcome, x.Work = trial.Down, trial.Down })
	expectWords(t, notesOf(r, catalogue.Partition), "redsync wrapper", "survived")
}

func TestTheNoteOnAKnownBugQuotesItsEntry(t *testing.T) {
	expectWords(t, notesOf(example(t), catalogue.LateCommand), knownbug.LateReleaseEntry().With, "also violates")
}

func TestAStuckLockIsNotCalledDown(t *testing.T) {
	r := withTrials(example(t), catalogue.ServerPause, func(x *tally.Trials) { x.Outcome, x.Work = trial.Stuck, trial.Stuck })
	expectWords(t, setUpOf(r, "one Redis"), "was stuck after a hung server", "each other fault")
}

func TestOnlyOurNamesOfLocksGetACapital(t *testing.T) {
	for name, want := range map[string]string{"a single Redis": "A single Redis survived", "single (2 nodes)": "single (2 nodes) survived"} {
		r := example(t)
		for _, row := range r.Lock("one Redis").Rows {
			row.Lock = name
		}
		if got := setUpOf(r, name); !strings.HasPrefix(got, want) {
			t.Errorf("expected %q: %s", want, got)
		}
	}
}

func TestAWideRangeGuessesNoReason(t *testing.T) {
	r := example(t)
	if err := results.Load("../testdata", "estimate.json", &r.Year); err != nil {
		t.Fatal(err)
	}
	r.Year.Columns, r.Year.Budget = r.Year.Columns[:2], 10*time.Minute
	if err := r.Decide(); err != nil {
		t.Fatal(err)
	}
	words, _ := tableOf(r).choice()
	expectWords(t, words, "most of all for deaths: by the trials, one such fault costs "+amount(r.Year.DowntimeTerms(r.Year.Columns[1])[0].Each)+" s.", "--assume")
}

func TestATitleWithoutAViolationHasTheBoundOnOverruns(t *testing.T) {
	for want, jobs := range map[string]odds.Outlasting{
		", but up to 1 % of your jobs may outlast the lease":   {Share: 0.01, PercentilesEnd: 0.5},
		", but up to 2.5 % of your jobs may outlast the lease": {Count: 200, MaybeOver: 5},
		", but 25 % of your jobs outlast the lease":            {Share: 0.25},
		"no violation of mutual exclusion":                     {Count: 200},
	} {
		r := example(t)
		r.Rows = r.Rows[:1]
		r.Rows[0].Counts = tally.Counts{Runs: 1, Added: 1, Trials: r.Lock("one Redis").Cell(catalogue.HolderCrash)}
		r.Settings.Faults, r.Settings.Overruns = []string{catalogue.HolderCrash.Name}, &tally.Overruns{Lease: time.Second, Outlasting: jobs}
		if title := tableOf(r).title(); !strings.HasSuffix(title, want) {
			t.Errorf("expected %q: %s", want, title)
		}
	}
}
