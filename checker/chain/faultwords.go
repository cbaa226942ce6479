package chain

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
)

// This file words a fault by its effects, so a new kind of fault needs no entry. The first effect that fits decides.

// faultWords has the clauses for the start and the end of a fault, and its label in a picture.
type faultWords struct{ begins, ends, label string }

// Label names a fault and its targets in a few words.
func (f *Fault) Label() string { return f.words().label }

func (f *Fault) words() faultWords {
	if len(f.Hit) == 0 {
		return faultWords{"the fault " + f.Name + " begins", "the fault " + f.Name + " ends", f.Name}
	}
	who := listed(f.Hit, "machine")
	verb := func(one, many string) string { return who + " " + plural.Word(len(f.Hit), one, many) }
	label := func(state string) string { return brief(f.Hit) + " " + state }
	switch {
	case f.Does(history.ReplacesResource):
		return faultWords{"a failover of the database begins", "a replica has replaced the database", "database fails over"}
	case f.Does(history.EndsResource):
		return faultWords{"the database is set to die between its next commit and the reply", "the database runs again", "database restarts"}
	case f.Does(history.LosesReply):
		return faultWords{"the network is set to lose the reply to the next commit", "the database replies again", "reply of the database lost"}
	case f.Does(history.ReplacesMaster):
		return f.ofFailover(who)
	case f.OnLinks:
		return f.ofLinks(who)
	case f.Does(history.StopsHost):
		return faultWords{verb("is", "are") + " paused", verb("resumes", "resume"), label("paused")}
	case f.Does(history.EndsHost):
		return faultWords{verb("is", "are") + " killed", verb("is", "are") + " started again", label("dead")}
	case f.Does(history.StopsNode):
		return faultWords{verb("hangs", "hang"), verb("answers", "answer") + " again", label("hung")}
	case f.Does(history.RestartsNode):
		return faultWords{verb("restarts", "restart"), verb("is", "are") + " back", label("restarted")}
	case f.Does(history.EndsNode):
		return faultWords{verb("dies", "die"), verb("is", "are") + " started again", label("dead")}
	case f.Does(history.ShiftsClock, history.ShiftsHostClock):
		return f.ofClock(who)
	case f.Does(history.CutsReplication):
		return faultWords{"the replication to " + who + " stops", "the replication to " + who + " resumes", label("lagging")}
	case f.Does(history.RefusesWrites):
		return faultWords{verb("begins", "begin") + " to refuse writes", verb("accepts", "accept") + " writes again", label("read-only")}
	case f.Does(history.SlowsNode):
		return faultWords{verb("becomes", "become") + " slow", verb("is", "are") + " fast again", label("slow")}
	}
	return faultWords{"the fault " + f.Name + " hits " + who, "the fault " + f.Name + " ends on " + who, f.Name + " on " + brief(f.Hit)}
}

// brief lists names for a label.
func brief(names []string) string {
	const most = 4
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most-1], ", "), len(names)-most+1)
	}
	return strings.Join(names, ", ")
}

func (f *Fault) ofFailover(master string) faultWords {
	label := "failover from " + brief(f.Hit)
	switch {
	case f.Does(history.BreaksConnections, history.StrandsConnections):
		return faultWords{"a failover (" + f.How + ") replaces the primary " + master + " behind its address", "the address leads to the new primary", label}
	case f.Does(history.IsolatesMaster):
		return faultWords{"a partition cuts the master " + master + " off, which starts a failover", "the partition heals", label}
	case f.How == "kill":
		return faultWords{"the master " + master + " is killed, which starts a failover", "the old master " + master + " is started again", label}
	}
	return faultWords{"a planned failover away from " + master + " begins", "the planned failover is over", label}
}

func (f *Fault) ofLinks(who string) faultWords {
	across := listed(f.Across, "machine")
	if cmp.Or(f.Across...) == history.Resource {
		across = "the database"
	} else if f.ToServers {
		across = "the lock servers"
	}
	between, from := "to and from "+who, ""
	if across != "" {
		between, from = "between "+who+" and "+across, " from "+across
	}
	switch hit := brief(f.Hit); {
	case f.Does(history.BreaksConnections):
		return faultWords{"the connections " + between + " break", "the connections " + between + " work again", "connections of " + hit + " broken"}
	case f.Does(history.CutsLinks):
		return faultWords{"a partition cuts " + who + " off" + from, "the partition heals", hit + " cut off"}
	case f.Does(history.AddsLatency):
		return faultWords{"the network " + between + " becomes slow", "the network " + between + " is fast again", "slow network to " + hit}
	case f.Does(history.DelaysMessages):
		return faultWords{"the network begins to delay messages " + between, "the delay of messages " + between + " ends", "messages of " + hit + " delayed"}
	}
	return faultWords{"the fault " + f.Name + " hits the links " + between, "the fault " + f.Name + " ends", f.Name + " on " + brief(f.Hit)}
}

func (f *Fault) ofClock(who string) faultWords {
	clock, label := "the clock of "+who, "clock of "+brief(f.Hit)
	if f.Rate != 0 {
		speed := fmt.Sprintf("%.4g %% %s", 100*math.Abs(f.Rate-1), map[bool]string{true: "fast", false: "slow"}[f.Rate > 1])
		return faultWords{clock + " begins to run " + speed, clock + " runs at the right speed again", label + " " + speed}
	}
	jump := duration.Rounded(f.By.Abs()) + map[bool]string{true: " forward", false: " back"}[f.By >= 0]
	return faultWords{clock + " jumps " + jump, clock + " is set right", label + " " + jump}
}
