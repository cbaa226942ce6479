package explore

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// electionParts replace and add to the parts of a lock. Each combination is correct.
var electionParts = map[string]string{
	"renewer": "campaign", "shape": "thread thread run run tick no-stop", "tells": "deadline flag events", "name": "asked fixed",
}

// Values for mistake.needs.
const (
	leased    = "server=redis store=row store=kept-row store=local-time store=computed"
	loops     = "shape=thread shape=run shape=no-stop"
	stops     = "shape=thread shape=run shape=tick"
	clockless = "tells=flag tells=events," + loops
)

var electionMistakes = []mistake{
	{"deaf", "store=advisory", "", "leader-ignores-loss"},
	{"dying-follower", loops, "campaign", "campaign-gives-up"},
	{"blind-release", leased + "," + stops, "stop", "stop-ignores-owner"},
	{"ignored-error", "server=redis," + clockless, "", "leader-ignores-errors"},
	{"ignored-refusal", leased, "", "leader-ignores-loss"},
	{"racy-release", leased + "," + stops, "stop", "stop-checks-too-early"},
	{"racy-take", leased, "campaign", "campaign-checks-too-early"},
	{"blind-take", leased, "campaign", "campaign-ignores-leader"},
	{"blind-renew", leased, "renewal", "renewal-ignores-owner leader-ignores-loss"},
	{"no-renewal", leased, "", "leader-loses-lease"},
	{"no-timeout", "store=row,renew=statement," + clockless, "", "leader-awaits-reply"},
	{"one-term", loops, "renewal", "campaign-gives-up"},
	{"hasty-stop", "shape=thread,tells=flag tells=events,store=string,renew=eval", "", "leader-outlives-stop"},
	{"kept-flag", "tells=flag," + stops, "", "leader-outlives-stop"},
	{"kept-session", "store=advisory," + stops, "", "lock-outlives-leader"},
	{"client-clock", "store=row", "", "lock-trusts-clock"},
	{"short-term", leased + ",take=set-nx take=eval take=statement", "", "leader-steps-down"},
}

// generateElection is generate for an election.
func generateElection(seed uint64, n int) generated {
	random := rand.New(rand.NewPCG(seed, uint64(n)))
	for {
		g := generated{choices: []string{"server=redis"}}
		menu := maps.Clone(parts["redis"])
		if random.IntN(2) == 0 {
			g.choices, menu = []string{"server=postgres"}, maps.Clone(parts["postgres"])
			menu["store"] += " advisory advisory"
		}
		maps.Copy(menu, electionParts)
		for _, part := range slices.Sorted(maps.Keys(menu)) {
			all := strings.Fields(menu[part])
			g.choices = append(g.choices, part+"="+all[random.IntN(len(all))])
		}
		if n%2 == 1 {
			g.mistake = electionMistakes[n/2%len(electionMistakes)]
		}
		if g.isPossible() {
			extras := strings.Fields(g.extras())
			g.choices = append(g.choices, "extra="+extras[random.IntN(len(extras))])
			return g
		}
	}
}

func TestGeneratedElections(t *testing.T) {
	count, seed := generatedLocks(t)
	for n := range count {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			t.Parallel()
			r := searchGenerated(t, generateElection(seed, n), *lockOnly)
			t.Logf("%+v %s", r.Election, r.Notes())
		})
	}
}

func TestElectionSample(t *testing.T) {
	testtier.In(t, testtier.Long)
	searchGenerated(t, generateElection(1, 5), "contention,expire-before-request") // a blind release that times out, and still arrives
}

func TestOneEntryForAMistakeOfAnElection(t *testing.T) {
	testtier.In(t, testtier.Long)
	const design = "server=redis store=string take=set-nx renew=eval release=eval renewer=campaign shape=thread tells=flag lease=asked name=asked first=in-start"
	for name, only := range map[string]string{"hasty-stop": "dead-leader,cancel", "racy-take": "tie,switch", "short-term": "contention,restart"} {
		t.Run(name, func(t *testing.T) {
			searchGenerated(t, generated{strings.Fields(design), named(electionMistakes, name)}, only)
		})
	}
}

// The check comes before the transaction, so the queued write stands between it and the command that does the harm.
func TestCheckBeforeATransactionOfAnElection(t *testing.T) {
	testtier.In(t, testtier.Long)
	const design = "server=redis store=hash take=watch renew=eval release=watch renewer=campaign shape=run tells=events lease=asked name=asked"
	for name, only := range map[string]string{
		"racy-take": "contention,late-reply", "racy-release": "contention,expire-before-request", "blind-release": "contention,expire-before-request",
	} {
		t.Run(name, func(t *testing.T) {
			searchGenerated(t, generated{strings.Fields(design), named(electionMistakes, name)}, only)
		})
	}
}

// A lock in a session is judged like a leader if it promises to report a loss. The long lease saves its polls.
func TestHolderMustNoticeItsLostSession(t *testing.T) {
	testtier.In(t, testtier.Long)
	testtier.Needs(t, testtier.Postgres, testtier.Python, testtier.VirtualClock)
	for design, want := range map[string]string{"deaf": "leader-ignores-loss", "slow": ""} {
		o := Options{Lock: "python3 -S testdata/generated/session_lock.py " + design, Server: "postgres", TTL: 30 * time.Second, Depth: 1, Jobs: 1}
		o.Only = []string{"contention", "session-end"}
		r, err := Search(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		if got := bugNames(r); got != want || !r.Complete(1) {
			t.Errorf("%s has the bugs %q, want %q: %s", design, got, want, r.Answer())
		}
	}
}

// The aim is a verdict within a minute on two cores.
func BenchmarkElectionInPython(b *testing.B) {
	testtier.Needs(b, testtier.Redis, testtier.Python, testtier.VirtualClock)
	dir, kit := b.TempDir(), kits.ElectionKits()[0]
	if _, err := kit.Write(dir); err != nil {
		b.Fatal(err)
	}
	b.Chdir(dir)
	for b.Loop() {
		r, err := Search(b.Context(), Options{Lock: kit.Command, Depth: 1, Jobs: 2})
		if err != nil {
			b.Fatal(err)
		}
		if r.ExitCode() != results.ExitExpected {
			b.Fatal(r.Answer())
		}
	}
}

// This leader has a lease of 30 s, and looks at it every 10 s. So do its followers.
func TestTimesOfAnElection(t *testing.T) {
	testtier.In(t, testtier.Long)
	const design = "server=redis store=string take=set-nx renew=eval release=eval renewer=campaign shape=thread tells=flag lease=fixed name=fixed"
	r := searchGenerated(t, generated{choices: strings.Fields(design)}, "contention,dead-leader,restart")
	if r.Subject.Key != "scheduler" || r.Subject.Lease != 30*time.Second {
		t.Errorf("searched %+v, want its fixed key and lease", r.Subject)
	}
	if two := r.Election.TwoLeaders; two.Lasted.Round(time.Second) != 10*time.Second || !strings.Contains(two.Fault, "restarts") {
		t.Errorf("two leaders: %+v, want 10 s after a restart", two)
	}
	if none := r.Election.NoLeader; none.Lasted < 30*time.Second || none.Lasted > 40*time.Second || none.Fault != "the leader dies" {
		t.Errorf("no leader: %+v, want 30 to 40 s after its death", none)
	}
}
