package table

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/redisconf"
	"lockchaos/scenario"
)

// This file words the remedies of the cells.

// lineOf says how a user makes a setting of a changed column.
func (l *Lock) lineOf(setting string) string {
	name, value, _ := strings.Cut(setting, "=")
	price := ""
	if value == fmt.Sprint(l.ReplicasEach()) {
		price = " (no lock while a replica is down)"
	}
	switch {
	case name == "restart_delay" && l.System.Sentinels > 0:
		return fmt.Sprintf("restart a server only after a TTL and a failover (here %s)", l.Setup.RestartDelay)
	case name == "restart_delay":
		return fmt.Sprintf("restart a server only after a TTL (here %s)", l.Setup.RestartDelay)
	case name == "pause_writes":
		return "pause the writes before a planned failover, and kill the old master"
	case name == "wait":
		return "WAIT " + value + " after each acquire" + price
	case name == "wait_on_extend":
		return "WAIT after each renewal"
	case name == redisconf.MinReplicas:
		return name + " " + value + price
	case name == redisconf.DownAfter:
		return "sentinel " + name + " MASTER " + value
	case redisconf.Name(name) != "":
		return name + " " + value
	}
	return setting + " in the client"
}

// procedure has the steps for a setting whose line alone would do harm.
type procedure struct{ setting, words string }

var procedures = []procedure{
	{
		redisconf.AppendOnly + "=yes",
		"Do not just add appendonly yes and restart: a server that has only snapshots then starts empty. On each running server, " +
			"send `CONFIG SET appendonly yes`. Wait until `INFO persistence` shows `aof_rewrite_scheduled:0`, `aof_rewrite_in_progress:0` and " +
			"`aof_last_bgrewrite_status:ok`. Only then add `appendonly yes` to its config file.",
	},
	{
		"pause_writes=true",
		"A pause alone leaves two holders. Send `CLIENT PAUSE 15000 WRITE` to the master, and then `SENTINEL FAILOVER MASTER` to a Sentinel. " +
			"When the Sentinels name the new master, kill the old one with `kill -9`. Do that before the 15 s end, or the old master gives the lock again.",
	},
}

// LinesToChange says which settings prevent the failures of a user's own Redis, and which failures remain.
func (t *Table) LinesToChange() (all []string) {
	for _, l := range t.Locks {
		if l.Theirs != nil {
			all = append(all, t.linesFor(l)...)
		}
	}
	return all
}

func (t *Table) linesFor(l *Lock) (all []string) {
	var lines, settings, remaining, unproved, byRights []string
	prevented := map[string][]string{}
	for _, r := range t.Rows {
		switch c := t.cell(r, l); {
		case !c.failed():
		case c.Remedy != nil && c.Remedy.Answer == OneHolder:
			line := strings.Join(c.Remedy.Lines, " + ")
			if prevented[line] == nil {
				lines = append(lines, line)
			}
			prevented[line] = append(prevented[line], r.noun)
			settings = append(settings, c.Remedy.Settings...)
		case r.ID == "flushed":
			byRights = []string{"Not tried: an ACL or rename-command that forbids FLUSHALL and FLUSHDB."}
		case c.Remedy != nil && c.Remedy.Answer.failed():
			remaining = append(remaining, r.noun)
		default:
			unproved = append(unproved, r.noun)
		}
	}
	for _, line := range lines {
		all = append(all, fmt.Sprintf("%s: for %s.", line, list(prevented[line], "and")))
	}
	for _, s := range procedures {
		if slices.Contains(settings, s.setting) {
			all = append(all, s.words)
		}
	}
	if unproved != nil {
		all = append(all, "No run proved a change for "+list(unproved, "or")+".")
	}
	all = append(all, byRights...)
	if remaining != nil {
		all = append(all, "No setting helps against "+list(remaining, "or")+": the lock also failed with all safeguards.")
	}
	return slices.Insert(all, 0, t.linesHeading(l, lines != nil))
}

func (t *Table) linesHeading(l *Lock, hasLines bool) string {
	switch {
	case !hasLines:
		return "The runs found no line to change in " + l.Label() + "."
	case t.World == scenario.Simulation:
		return "Change in " + l.Label() + ", each proved by a simulated run:"
	}
	return "Change in " + l.Label() + ", each proved by a run on real servers:"
}
