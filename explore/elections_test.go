package explore

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/testtier"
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
	{"racy-take", leased, "campaign", "campaign-checks-too-early campaign-ignores-leader"},
	{"blind-take", leased, "campaign", "campaign-ignores-leader"},
	{"blind-renew", leased, "renewal", "renewal-ignores-owner leader-ignores-loss"},
	{"no-renewal", leased, "", "leader-loses-lease"},
	{"no-timeout", "store=row,renew=statement," + clockless, "", "leader-awaits-reply"},
	{"one-term", loops, "renewal", "campaign-gives-up"},
	{"hasty-stop", "shape=thread,tells=flag tells=events,store=string,renew=eval", "", "leader-outlives-stop"},
	{"kept-flag", "tells=flag," + stops, "", "leader-outlives-stop"},
	{"kept-session", "store=advisory," + stops, "", "lock-outlives-leader"},
	{"client-clock", "store=row", "", "lock-trusts-clock"},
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
			return g
		}
	}
}

func TestGeneratedElections(t *testing.T) {
	if *lockCount == 0 {
		t.Skip("make generated-test runs this")
	}
	for n := range *lockCount {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			t.Parallel()
			r := searchGenerated(t, generateElection(*lockSeed, n), *lockOnly)
			t.Logf("%+v %s", r.report.Election, r.Notes())
		})
	}
}

func TestElectionSample(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	for n, only := range map[int]string{1: "contention,session-end", 3: "contention,lost-request"} {
		t.Run(fmt.Sprint(n), func(t *testing.T) { searchGenerated(t, generateElection(1, n), only) })
	}
}

// This leader has a lease of 30 s, and looks at it every 10 s. So do its followers.
func TestTimesOfAnElection(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	const design = "server=redis store=string take=set-nx renew=eval release=eval renewer=campaign shape=thread tells=flag lease=fixed name=fixed"
	r := searchGenerated(t, generated{choices: strings.Fields(design)}, "contention,dead-leader,restart").report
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
