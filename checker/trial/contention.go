package trial

import (
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/history"
)

// Contention says how the lock went from worker to worker.
type Contention struct {
	// Handovers counts the grants to another worker than the one before. Between is the time from the first grant to the last.
	Handovers int           `json:"handovers"`
	Between   time.Duration `json:"between_grants"`
	// Won and Wasted count the attempts on a free lock, away from faults: those that got it, and those after which nobody had it.
	Won    int `json:"won"`
	Wasted int `json:"unwon,omitempty"`
	// Bare counts those of Won that had only a bare majority of the servers.
	Bare int `json:"bare_majorities,omitempty"`
}

func (j *Judge) contention() (n Contention) {
	grants := j.lock.Grants
	for i, g := range grants {
		if i > 0 && g.Host != grants[i-1].Host {
			n.Handovers++
		}
		n.Between = g.Got() - grants[0].Got()
	}
	var absences []Absence
	if j.move() != nil || j.isOnUsersServer() { // the history has no end of such a failover
		absences = j.away
	}
	troubled := j.faultTimes(absences)
	for _, o := range j.lock.Acquires {
		switch {
		case o.Ret == nil || troubled.Meets(o.Call.T, o.Ret.T):
		case o.Result() == history.OK:
			n.Won++
			if j.hasBareMajority(j.r.ByGrant[o.ID]) {
				n.Bare++
			}
		case !j.taken.Meets(o.Call.T, o.Ret.T):
			n.Wasted++
		}
	}
	return n
}

// faultTimes also allow for a lease that a fault has left behind.
func (j *Judge) faultTimes(absences []Absence) periods {
	var all []period
	for _, a := range absences {
		all = append(all, period{From: a.From, To: a.From + a.Length + j.ttl()})
	}
	for _, f := range j.faults {
		if f.start() != nil {
			all = append(all, period{From: f.start().T, To: j.cleanAfter(j.span(f).To)})
		}
	}
	return facts.Merged(all)
}

// cleanAfter returns when the servers had no more keys from before the end of a fault. Without their record, it allows
// for a whole lease.
func (j *Judge) cleanAfter(end time.Duration) time.Duration {
	if len(j.r.Tenures) == 0 {
		return end + j.ttl()
	}
	late := end + j.r.Tolerance.Delay // a request that the fault has held back
	clean := late
	for _, t := range j.r.Tenures {
		switch {
		case t.Set.T > late:
			return clean
		case t.End == nil:
			return end + j.ttl()
		}
		clean = max(clean, t.End.T)
	}
	return clean
}

func (j *Judge) hasBareMajority(g *facts.Grant) bool {
	return j.r.Quorum() > 1 && g != nil && g.Servers() == j.r.Quorum()
}

type (
	period  = facts.Period
	periods = facts.Periods
)

// takenTimes returns when a worker may have had the lock: from the vote that gave it until its release has returned.
func (j *Judge) takenTimes() periods {
	var all []period
	for _, g := range j.lock.Grants {
		p := period{From: g.Call().T, To: j.workEnd()}
		if g.Won > 0 {
			p.From = j.r.TimeOf(g.Won)
		}
		if len(g.Releases) > 0 && g.Releases[0].Ret != nil {
			p.To = g.Releases[0].Ret.T
		}
		if !g.Released() { // its key may last for a further lease
			p.To += j.ttl()
		}
		all = append(all, p)
	}
	return facts.Merged(all)
}

// usualHandover returns the median time for which the lock was free before a rival took it. A rival that needs long
// for a free lock would also miss a lost one.
func (j *Judge) usualHandover() time.Duration {
	var free []time.Duration
	var missed []period // while one worker took the lock again and again
	wanted := j.firstTries()
	for i := 1; i < len(j.lock.Grants); i++ {
		before, g := j.lock.Grants[i-1], j.lock.Grants[i]
		switch {
		case len(before.Releases) == 0, j.hasFault(before.Returned(), g.Returned()), j.stayedTaken(before.Releases[0], g):
			missed = nil
		case g.Host == before.Host:
			missed = append(missed, period{From: before.Releases[0].Call.T, To: g.Got()})
		default:
			sum := g.Got() - max(before.Releases[0].Call.T, g.Call().T)
			for _, p := range missed {
				sum += max(0, p.To-max(p.From, wanted[g.Acquire]))
			}
			free, missed = append(free, sum), nil
		}
	}
	return outage.Median(free)
}

// stayedTaken reports whether a release failed, and a worker was then refused before the next grant.
func (j *Judge) stayedTaken(release *facts.Op, next *facts.Grant) bool {
	return release.Result() != history.OK && slices.ContainsFunc(j.lock.Acquires, func(o *facts.Op) bool {
		return o.Result() == history.Refused && release.Call.Seq < o.Call.Seq && o.Call.Seq < next.Call().Seq
	})
}

// firstTries returns for each successful acquire when its worker began to ask, after its last grant.
func (j *Judge) firstTries() map[*facts.Op]time.Duration {
	all, asking := map[*facts.Op]time.Duration{}, map[string]time.Duration{}
	for _, o := range j.lock.Acquires {
		if _, isAsking := asking[o.Call.Host]; !isAsking {
			asking[o.Call.Host] = o.Call.T
		}
		if o.Result() == history.OK {
			all[o] = asking[o.Call.Host]
			delete(asking, o.Call.Host)
		}
	}
	return all
}
