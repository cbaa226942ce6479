package tally

import (
	"cmp"
	"maps"
	"slices"

	"lockchaos/internal/engine/deployment"
)

// This file keeps the advice in a result up to date, because a later release may withdraw what an earlier one has saved.

// Wait is the reason why a client waits for a server that gives no answer.
type Wait string

// Stock redsync waits for each server, and any other client until its timeout.
const (
	ForEachServer Wait = "each-server"
	ForTimeout    Wait = "timeout"
)

// renewAdvice replaces each saved advice by today's. Up to 0.11.0, a result did not name the trouble of an advice.
func (r *Result) renewAdvice() {
	renew := func(a *deployment.Advice, lock, against string) {
		if a != nil {
			*a = deployment.Current(deployment.WithVersion(a.Client, lock), cmp.Or(a.Against, against))
		}
	}
	for _, row := range r.Rows {
		lock := row.SeenClient + " " + row.Lock
		renew(row.Fix, lock, row.trouble())
		maps.DeleteFunc(row.Remedies, func(_ string, m *Remedy) bool { return m != nil && m.Guessed })
		for kind, m := range row.Remedies {
			if m == nil {
				continue
			}
			if renew(&m.Advice, lock, kind); m.Code == "" { // Lock has the withdrawn setting, too
				m.Lock = ""
			}
		}
	}
	if r.Year == nil {
		return
	}
	if len(r.Year.Missing()) > 0 { // up to 0.11.0, another lock won in its place
		r.Year.Take, r.Year.Nearest, r.Year.NearestBudget = "", nil, nil
	}
	against := "" // a column with a cure has no rows, and follows that of its lock
	for _, col := range r.Year.Columns {
		if i := slices.IndexFunc(r.Rows, func(row *Row) bool { return row.Lock == col.Name }); i >= 0 {
			against = r.Rows[i].trouble()
		}
		renew(col.Cure, col.Name, against)
		renew(col.SecondCure, col.Name, against)
		renew(col.Untried, col.Name, against)
	}
}

func (s *Setup) trouble() string {
	switch {
	case s.DownAfter > 0:
		return deployment.LostMaster
	case s.Voters > 0:
		return deployment.LostMinority
	}
	return deployment.Silent
}
