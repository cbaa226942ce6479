package tally

import (
	"cmp"
	"slices"

	"lockchaos/checker/diagnosis"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/text/lists"
)

// This file sums up the causes of outages, and finds the setting of a client against each.

// withCauses returns each cause once, with the evidence that came first.
func withCauses(all, more []diagnosis.Diagnosis) []diagnosis.Diagnosis {
	for _, d := range more {
		if !slices.ContainsFunc(all, func(old diagnosis.Diagnosis) bool { return old.Cause == d.Cause }) {
			all = append(slices.Clip(all), d)
		}
	}
	return all
}

// SeenClient returns the name that the Redis client of a lock has announced, or "".
func (l *Lock) SeenClient() string {
	return cmp.Or(lists.Map(l.Rows, func(row *Row) string { return row.SeenClient })...)
}

// SettingAgainst returns the tested setting of the lock's client against a cause, or nil.
func (l *Lock) SettingAgainst(d diagnosis.Diagnosis) *deployment.Advice {
	for _, trouble := range l.troublesOf(d) {
		if l.Client != "" && l.Fix != nil && l.Fix.Against == trouble { // it suits the library and its settings
			return l.Fix
		}
		if cures := deployment.CuresOf(l.SeenClient(), trouble); l.Client == "" && cures != nil {
			return &cures[len(cures)-1].Advice
		}
	}
	return nil
}

// troublesOf returns the keys in the table of settings that fit a cause, the best first.
func (l *Lock) troublesOf(d diagnosis.Diagnosis) []string {
	isStale := d.Cause == diagnosis.StaleTopology
	switch {
	case d.Cause == diagnosis.DemotedPrimary && d.Layout != diagnosis.Sentinel:
		return []string{deployment.Demoted}
	case d.Cause != diagnosis.DeadConnection && d.Cause != diagnosis.WaitedForAll && !isStale:
		return nil
	case l.Voters > 0:
		return []string{deployment.LostMinority}
	case d.Layout == diagnosis.Cluster:
		return []string{deployment.LostShard}
	case d.Layout != diagnosis.Sentinel:
		return []string{deployment.Silent}
	case !isStale:
		return []string{deployment.LostMaster}
	case d.Hung != "" || d.Servers != nil || l.Client != "": // a long wait may have kept the client from asking
		return []string{deployment.StaleMaster, deployment.LostMaster}
	}
	return []string{deployment.StaleMaster}
}

// StuckCauses returns why workers never got the lock again. Unknown is among them only if nothing else is.
func (l *Lock) StuckCauses() (all []diagnosis.Diagnosis) {
	for _, row := range l.Rows {
		if row.Journal == nil {
			all = withCauses(all, row.Causes)
		}
	}
	if len(all) > 1 {
		return slices.DeleteFunc(all, func(d diagnosis.Diagnosis) bool { return d.Cause == diagnosis.Unknown })
	}
	return all
}
