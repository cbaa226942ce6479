package servers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/testkit/testtier"
)

// One mistake gives one entry, whose sentences are facts of its trace.
func TestEntryTellsTheFacts(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.VirtualClock)
	for lock, says := range map[string][]string{
		"ExpiryApart":           {"rule 4", "w1 died between SETNX and PEXPIRE", "nobody gets the lock", "a client dies"},
		"SecondsAsMilliseconds": {"rule 4", "asked for 10 s", "set 10 ms", "two holders"},
		"UnloadedScript":        {"rule 3", `reported success after a Lua script got the reply "NOSCRIPT`},
	} {
		t.Run(lock, func(t *testing.T) {
			s := openWith(t, python+"mistakes.py "+lock, stepping.Subject{TTL: 10 * time.Second})
			s.Only, s.Jobs = []string{stepping.Contention, "death"}, 1
			r, err := s.Run(t.Context())
			if err != nil || len(r.Bugs()) != 1 || r.Faults()[0].Step == 0 {
				t.Fatalf("want one bug with a marked step: %+v, %v", r.Bugs(), err)
			}
			for _, words := range says {
				if entry := fmt.Sprint(r.Bugs()[0]); !strings.Contains(entry, words) {
					t.Errorf("%s lacks %q", entry, words)
				}
			}
		})
	}
}
