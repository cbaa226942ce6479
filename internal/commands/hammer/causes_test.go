package hammer

import (
	"slices"
	"strings"
	"testing"

	"lockchaos/checker/diagnosis"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/testkit/testtier"
)

// causesOf returns the causes of all outages of the first lock, and whether it had any.
func causesOf(r *tally.Result) (all []diagnosis.Cause, wasDown bool) {
	l := r.Locks()[0]
	down := l.Trials().WithWork(trial.Down, trial.Stuck)
	for _, d := range slices.Concat(down.Sum().Causes, l.StuckCauses()) {
		all = append(all, d.Cause)
	}
	slices.Sort(all)
	return slices.Compact(all), len(down) > 0 || slices.ContainsFunc(l.Rows, (*tally.Row).IsStuck)
}

func TestTheGeneralFixEndsASimulatedOutage(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		flawed, fixed, fault string
		cause                diagnosis.Cause
		words                string
	}{
		{"single", "sentinel:read_timeout=1s:max_retries=-1", "crash", diagnosis.NoServer, "could not reach n1 for"},
		{"redlock", "redlock:breaker=true", "server-pause", diagnosis.WaitedForAll, "With redsync, use our wrapper"},
	} {
		run := func(lock string) *hammered {
			o := options(0, c.fault, lock)
			o.Guards.Value = []string{"none"}
			h, _ := simulated(t, o, nil)
			return h
		}
		flawed := run(c.flawed)
		if got, _ := causesOf(flawed.result); !slices.Equal(got, []diagnosis.Cause{c.cause}) {
			t.Fatalf("%s: the causes %v, expected %s", c.flawed, got, c.cause)
		}
		d := flawed.result.Locks()[0].Trials().WithWork(trial.Down).Sum().Causes[0]
		for _, l := range d.Traffic {
			if lacksReplies := l.Replies.N == 0; lacksReplies != slices.Contains(d.Servers, l.Node) {
				t.Errorf("%s: %v failed, and the traffic is %+v", c.flawed, d.Servers, l)
			}
		}
		if text := plainWords(t, flawed, "terminal"); strings.Count(text, c.words) != 1 || strings.Contains(text, "last request") {
			t.Errorf("%s: expected %q once, and no table of the traffic:\n%s", c.flawed, c.words, text)
		}
		if page := plainWords(t, flawed, "html"); !strings.Contains(page, "last request") {
			t.Errorf("%s: the page lacks the evidence", c.flawed)
		}
		if got, wasDown := causesOf(run(c.fixed).result); wasDown {
			t.Errorf("%s is still down: %v", c.fixed, got)
		}
	}
}

func TestOnlyTheClientThatWeSawGetsASetting(t *testing.T) {
	demoted := diagnosis.Diagnosis{Cause: diagnosis.DemotedPrimary, Layout: diagnosis.OneAddress}
	for _, c := range []struct {
		seen string
		d    diagnosis.Diagnosis
		want string
	}{
		{"ioredis", demoted, deployment.Demoted},
		{"ioredis", diagnosis.Diagnosis{Cause: diagnosis.DeadConnection, Layout: diagnosis.OneAddress}, deployment.Silent},
		{"ioredis", diagnosis.Diagnosis{Cause: diagnosis.DeadConnection, Layout: diagnosis.Sentinel}, deployment.LostMaster},
		{"ioredis", diagnosis.Diagnosis{Cause: diagnosis.StaleTopology, Layout: diagnosis.Sentinel, Failed: 9}, ""},
		{"ioredis", diagnosis.Diagnosis{Cause: diagnosis.Disagreement, Layout: diagnosis.Sentinel}, ""},
		{"ioredis", diagnosis.Diagnosis{Cause: diagnosis.Unknown, Layout: diagnosis.OneAddress}, ""},
		{"", demoted, ""},
		{"a-new-client", demoted, ""},
	} {
		l := &tally.Lock{Rows: []*tally.Row{{Counts: tally.Counts{SeenClient: c.seen}}}}
		if a := l.SettingAgainst(c.d); (a == nil) != (c.want == "") || a != nil && (a.Client != c.seen || a.Against != c.want) {
			t.Errorf("%q, %s: got %+v, expected the setting against %q", c.seen, c.d.Cause, a, c.want)
		}
	}
}

func TestServersRecoverWithEachGeneralFix(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	useKit(t)
	for _, c := range []struct {
		way, flags string
		cause      diagnosis.Cause
	}{
		{"dead-connection", "--nodes managed --faults silent", diagnosis.DeadConnection},
		{"demoted-primary", "--nodes managed --faults demoted", diagnosis.DemotedPrimary},
		{"stale-topology", "--nodes sentinel --faults crash", diagnosis.StaleTopology},
		{"blocked", "--nodes 1 --faults holder-crash", diagnosis.Blocked},
		{"idle-session", "--nodes postgres --faults pause", diagnosis.Blocked},
		{"expired-session", "--nodes etcd --faults pause --ttl 3s", diagnosis.ExpiredSession},
	} {
		t.Run(c.way, func(t *testing.T) {
			t.Parallel()
			run := func(form string) *tally.Result {
				return called(t, append(strings.Fields(c.flags+" --guard none --workers 2 --for 20s --locks"), "python3 testdata/outage_lock.py "+c.way+" "+form)...).result
			}
			flawed := run("flawed")
			if got, _ := causesOf(flawed); !slices.Equal(got, []diagnosis.Cause{c.cause}) {
				t.Errorf("the causes %v, expected %s", got, c.cause)
			}
			l := flawed.Locks()[0]
			for _, d := range l.Trials().Sum().Causes {
				if d.Layout == diagnosis.OneAddress && l.SettingAgainst(d) == nil {
					t.Errorf("the client %q gets no setting against %s", l.SeenClient(), d.Cause)
				}
			}
			fixed := run("fixed")
			if got, wasDown := causesOf(fixed); wasDown || fixed.Locks()[0].Trials().WorstWork() == trial.Untested {
				t.Errorf("the fixed lock is down or untested: %v", got)
			}
		})
	}
}
