package app

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/testkit/testtier"
)

// interruptedJobs are some of retryJobs with their true verdicts. Each also has its recorded rounds.
var interruptedJobs = []struct {
	job    string
	fault  verdict.Experiment
	ignore string
	want   Verdict
	cause  verdict.Cause
	says   string
}{
	{"counter", verdict.LostReply, "", Damage, verdict.ResentWrite, "Redis credit one run: 25 with lost-reply: 50"},
	{"debit", verdict.LostReply, "", Damage, verdict.ResentWrite, "balance one run: 993 with lost-reply: 986"},
	{"debit", verdict.Kill, "", NoDamage, "", "a redelivered job takes effect twice: the rerun changed accounts balance again"},
	{"booking", verdict.LostReply, "", Damage, verdict.LostRequest, "POST /bookings one run: 1 with lost-reply: 0"},
	{"booking correct", verdict.LostReply, "", NoDamage, "", "No damage. At 4 steps, the reply was lost."},
	{"booking correct", verdict.Kill, "", NoDamage, "", "No damage. At 4 steps, the job was killed"},
	{"consumer", verdict.Kill, "", Damage, verdict.SplitCommit, "two runs in sequence"},
	{"consumer correct", verdict.Overlap, "", NoAnswer, "", "one copy was refused"}, // the next item still waits in its list
	{"claim", verdict.Overlap, "", Damage, verdict.IgnoredRejection, "orders rows"},
	{"claim correct", verdict.Overlap, "", NoAnswer, "", "--ignore 'claims version'"},
	{"diary", verdict.LostReply, "", NoAnswer, "", "--ignore 'diary'"},
	{"diary", verdict.LostReply, "diary", NoDamage, "", ""},
	{"attempts", verdict.LostReply, "", NoAnswer, "", "--ignore 'tasks attempts'"},
	{"outbox", verdict.Kill, "", NoAnswer, "", "as in an outbox"},
	{"keyless", verdict.LostReply, "", NoAnswer, "", "--ignore 'POST /bookings'"},
	{"token", verdict.LostReply, "", NoDamage, "", "accounts fence is a fencing token"},
	{"row-lease", verdict.Kill, "", NoAnswer, "", "A lock that chaos cannot expire"},
	{"backlog", verdict.Kill, "", NoAnswer, "", "works off a backlog"},
}

func eachInterruptedJob(t *testing.T, test func(t *testing.T, i int, name string) *Comparison) {
	for i, c := range interruptedJobs {
		name := strings.TrimSpace(string(c.fault) + " " + c.job + " " + c.ignore)
		t.Run(name, func(t *testing.T) {
			got := test(t, i, name)
			var cause verdict.Cause
			if damage := got.DamageIn(c.fault); damage != nil {
				cause = damage.Cause
			}
			if text := printed(got); got.Verdict != c.want || cause != c.cause || !strings.Contains(text, c.says) {
				t.Errorf("want %s, the cause %q and %q:\n%s", c.want, c.cause, c.says, text)
			}
		})
	}
}

func TestInterruptions(t *testing.T) {
	t.Parallel()
	eachInterruptedJob(t, func(t *testing.T, i int, name string) *Comparison {
		c := interruptedJobs[i]
		if c.job != "booking correct" && c.job != "counter" { // these have each proxy, and both experiments
			testtier.In(t, testtier.Long, testtier.App)
		}
		t.Parallel()
		twice := retryTwice(c.job)
		twice.Faults = []verdict.Experiment{c.fault}
		got, _ := runTwice(t, twice, strings.Fields(c.ignore)...)
		keepRounds(t, name, got.rounds)
		return got
	})
}

func TestRecordedInterruptions(t *testing.T) {
	eachInterruptedJob(t, func(t *testing.T, _ int, name string) *Comparison {
		return compare(decode[*verdict.Case](t, recorded(t, name)))
	})
}

func TestInterruptionNeedsEachStepAndARepeat(t *testing.T) {
	for name, cut := range map[string]func(*verdict.Case){
		"lost-reply booking correct": func(c *verdict.Case) { c.Interruptions = c.Interruptions[:2] },
		"kill booking correct":       func(c *verdict.Case) { c.Interruptions[1].Rounds[0].Stopped = false },
		"lost-reply debit":           func(c *verdict.Case) { c.Interruptions[0].Rounds = c.Interruptions[0].Rounds[:1] },
	} {
		rounds := decode[*verdict.Case](t, recorded(t, name))
		if cut(rounds); compare(rounds).Verdict != NoAnswer {
			t.Errorf("%s: %s", name, printed(compare(rounds)))
		}
	}
}

func TestAJobThatExitsWithZeroMustNameItsError(t *testing.T) {
	for said, want := range map[string]Verdict{"error: connection lost": NoDamage, "done after a retry": NoAnswer} {
		rounds := decode[*verdict.Case](t, recorded(t, "lost-reply booking correct"))
		r := rounds.Interruptions[0].Rounds[0]
		r.Copies[0], r.End.State, r.End.Requests = verdict.Copy{Ending: said, Summary: said, Stdout: said}, r.Start, nil
		if got := compare(rounds); got.Verdict != want {
			t.Errorf("%s: want %s: %s", said, want, printed(got))
		}
	}
}

// A check of an earlier release may expect the data of two runs.
func TestCheckThatFailsAfterOneRunAccusesNobody(t *testing.T) {
	for failsOnce, want := range map[bool]Verdict{true: NoDamage, false: Damage} {
		rounds := decode[*verdict.Case](t, recorded(t, "lost-reply booking correct"))
		for _, r := range rounds.Serial {
			r.Check, r.CheckFailsOnce = &verdict.Copy{}, failsOnce
		}
		for _, a := range rounds.Interruptions {
			a.Rounds[0].Check, a.Rounds = &verdict.Copy{Failed: true}, append(a.Rounds, a.Rounds[0])
		}
		if got := compare(rounds); got.Verdict != want {
			t.Errorf("want %s: %s", want, printed(got))
		}
	}
}

func TestCausesOfOverlappedDamage(t *testing.T) {
	for job, want := range map[string]verdict.Cause{
		"postgres unsafe": verdict.UncheckedWrite, "postgres token": verdict.UncheckedWrite, "redis unsafe servers": verdict.UncheckedWrite,
		"postgres silent": verdict.IgnoredRejection, "postgres booked": verdict.IgnoredRejection,
		"vendor unsafe": verdict.KeylessRequest, "mariadb unsafe check": "", "file late check": "", "postgres half-fenced": "",
	} {
		if got := compare(decode[*verdict.Case](t, recorded(t, job))).DamageIn(verdict.Overlap); got.Cause != want || (advice[got.Cause] == "") != (want == "") {
			t.Errorf("%s: the cause is %q, want %q", job, got.Cause, want)
		}
	}
}

func TestTheVerdictNamesWhatDidNotRun(t *testing.T) {
	got := compare(decode[*verdict.Case](t, recorded(t, "postgres safe")))
	got.choose(verdict.DefaultExperiments)
	if !slices.Equal(got.Idle, []verdict.Experiment{verdict.LostReply}) || !slices.Equal(got.Untested, []verdict.Experiment{verdict.Kill}) ||
		strings.Count(got.Conclusion(), "Not tested: kill")+strings.Count(got.Conclusion(), "Not tested: lost-reply") != 2 {
		t.Errorf("%v, %v: %s", got.Idle, got.Untested, got.Conclusion())
	}
}

func TestSharedResultsLackTheData(t *testing.T) {
	got := compare(decode[*verdict.Case](t, recorded(t, "lost-reply debit")))
	got.Stops[0].Outputs, got.Notes = []string{"a printed row"}, []string{"a printed row"}
	for _, c := range []struct {
		public    *Comparison
		hasValues bool
	}{{got.ForFailureFile(got.Stops[0]), true}, {got.ForUpload(), false}} {
		text, err := json.Marshal(c.public)
		if err != nil || strings.Contains(string(text), "printed row") || strings.Contains(string(text), `"986"`) != c.hasValues || strings.Contains(string(text), "id=1") {
			t.Errorf("%v: %s", err, text)
		}
	}
}
