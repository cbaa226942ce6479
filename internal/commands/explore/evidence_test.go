package explore

import (
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/internal/text/redact"
)

// Each lock of testdata/evidence.py has a habit that only a day of rest, its log or its owner value gives away.
func TestEvidenceBeyondTheLockKey(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis, testtier.Python, testtier.VirtualClock)
	for class, c := range map[string]struct{ only, bug, says string }{
		"CounterForAYear":     {"lulls", "token-goes-back", "The key lock:token had expired in between, after 365 days."},
		"CounterFromTheClock": {"lulls", "", ""},
		"Heartbeat":           {"lulls", "", "the search could not wait for that"},
		"ProcessAsOwner":      {"lulls", "", "The owner value has only the host name and a number"},
		"LoggingRenewer":      {"long-work", "renewal-never-starts", `The last error of w1 was "renewal failed: no lease given".`},
	} {
		t.Run(class, func(t *testing.T) {
			t.Parallel()
			r, err := Search(t.Context(), Options{Lock: "python3 -S testdata/evidence.py " + class, Depth: 1, Only: []string{c.only}, Jobs: 1})
			if err != nil {
				t.Fatal(err)
			}
			said := strings.Join(r.Notes(), " ")
			for _, b := range r.Bugs() {
				said += " " + b.Summary
				if hasToDo := b.Remedy != ""; hasToDo == (class == "LoggingRenewer") {
					t.Errorf("wrong advice: %+v", b)
				}
			}
			if bugNames(r) != c.bug || !strings.Contains(redact.Unmarked(said), c.says) || r.ExitCode() == results.ExitInconclusive {
				t.Errorf("got the bugs %q, want %q and %q: %s %s", bugNames(r), c.bug, c.says, r.Answer(), said)
			}
		})
	}
}
