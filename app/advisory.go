package app

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"lockchaos/app/postgres"
)

// Advisory is the use of one function that takes advisory locks of PostgreSQL.
type Advisory struct {
	Function string        `json:"function"` // such as pg_advisory_xact_lock
	Calls    int           `json:"calls"`
	Wait     time.Duration `json:"wait"` // the longest call
}

func (a Advisory) String() string {
	end := "its release or its connection"
	if strings.Contains(a.Function, "_xact_") {
		end = "its transaction"
	}
	return fmt.Sprintf("%s  %s of up to %v. This advisory lock of PostgreSQL has no TTL: it ends with %s.",
		a.Function, count(a.Calls, "call", "calls"), max(time.Millisecond, a.Wait.Round(time.Millisecond)), end)
}

var advisoryCall = regexp.MustCompile(`(?i)\bpg_(try_)?advisory_(xact_)?lock(_shared)?\b`)

// noteAdvisory counts a statement if it asked for an advisory lock. mu is held.
func (t *Trial) noteAdvisory(s postgres.Statement, sent time.Time) {
	if s.Kind != postgres.Lock {
		return
	}
	if name := advisoryCall.FindString(s.Text); name != "" {
		addAdvisory(t.advisory, Advisory{strings.ToLower(name), 1, time.Since(sent)})
	}
}

func addAdvisory(to map[string]Advisory, a Advisory) {
	old := to[a.Function]
	to[a.Function] = Advisory{a.Function, old.Calls + a.Calls, max(old.Wait, a.Wait)}
}

func advisoryLocks(trials []*Trial) []Advisory {
	all := map[string]Advisory{}
	for _, t := range trials {
		for _, a := range t.advisory {
			addAdvisory(all, a)
		}
	}
	return slices.SortedFunc(maps.Values(all), func(a, b Advisory) int { return strings.Compare(a.Function, b.Function) })
}
