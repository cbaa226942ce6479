package app

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/protocol/pgwire"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/plural"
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
		a.Function, plural.Count(a.Calls, "call"), max(time.Millisecond, a.Wait.Round(time.Millisecond)), end)
}

var (
	advisoryCall   = lazy.Compile(`(?i)\bpg_(try_)?advisory_(xact_)?lock(_shared)?\b`)
	advisoryUnlock = lazy.Compile(`(?i)\bpg_advisory_unlock`)
	// migrationTable only decides whether an advisory lock is worth a line in a report.
	migrationTable = lazy.Compile(`(?i)flyway_schema_history|migrations\b|alembic_version|databasechangelog|goose_db_version`)
)

// heldAdvisory is an advisory lock that a connection has asked for.
type heldAdvisory struct {
	function   string
	migrations int // observer.migrations at that time
}

// noteAdvisory counts a statement if it asked for an advisory lock. mu is held.
func (s *sqlConn) noteAdvisory(st pgwire.Statement, o pgwire.Outcome, sent time.Time) {
	if len(s.advisory) > 0 && migrationTable.MatchString(st.Text) {
		s.migrations++
	}
	if st.Kind == pgwire.Lock && o.Error == "" {
		if name := strings.ToLower(advisoryCall.FindString(st.Text)); name != "" {
			addAdvisory(s.advisory, Advisory{name, 1, time.Since(sent)})
			s.advisories = append(s.advisories[max(0, len(s.advisories)-maxListed):], heldAdvisory{name, s.migrations})
		}
	}
	if unlocks := st.Kind == pgwire.Lock && advisoryUnlock.MatchString(st.Text); unlocks || !o.InTransaction {
		s.endAdvisories(unlocks)
	}
}

// endAdvisories ends the locks of the transaction, or all. It takes back the count of a lock under which
// a migration tool has worked. mu is held.
func (s *sqlConn) endAdvisories(all bool) {
	s.advisories = slices.DeleteFunc(s.advisories, func(h heldAdvisory) bool {
		ends := all || strings.Contains(h.function, "_xact_")
		if ends && s.migrations > h.migrations {
			addAdvisory(s.advisory, Advisory{Function: h.function, Calls: -1})
		}
		return ends
	})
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
	maps.DeleteFunc(all, func(_ string, a Advisory) bool { return a.Calls == 0 })
	return slices.SortedFunc(maps.Values(all), func(a, b Advisory) int { return strings.Compare(a.Function, b.Function) })
}
