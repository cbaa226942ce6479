package annual

import (
	"math"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/outage"
)

// This file estimates the violations that an old master causes after an unplanned failover. During a partition, the
// old master still grants the lock to the worker on its side. After the repair, it grants the lock to each worker that
// has waited for it, until a Sentinel demotes it.
//
// The number of those grants depends on the length of the fault and on the user's rate of jobs. The trials that measure
// the downtime use both, so we count the grants there.

// mayReplaceMaster reports whether a fault of a machine can cause an unplanned failover.
func (l *Lab) mayReplaceMaster(kind *Fault, machine int) bool {
	return l.failover() > 0 && machine == 0 && kind != Upgrade && kind != Jump
}

// window keeps the workers that the old master may serve. The worker beside it stays only in a split of the
// assumed length, because a longer split would cost much processor time.
func (o *outcome) window() window {
	l := o.lab
	w := l.windowOf(o.try)
	if l.mayReplaceMaster(o.fault, o.machine) && o.length >= l.Lock.Setup.DownAfter {
		repair := endOf(w.faults)
		w.twoMasters = outage.Period{From: repair, To: repair + l.Lock.Timers().Demotion()}
		w.last = max(w.last, w.twoMasters.To)
		if o.fault == Split && o.isAssumed {
			w.besideMaster = o.worker
		}
	}
	return w
}

// oldGrant is a hold that the old master has granted.
type oldGrant struct {
	// rivals counts the holds of the new master that ran beside it, on any key.
	rivals int
	// workers counts those that were still in the trial. The others had found the new master, and left.
	workers int
	// isBesideMaster is set for the worker on the side of the old master.
	isBesideMaster bool
}

func oldGrantsOf(m *checker.Measurement, w window) (all []oldGrant) {
	byOld, others := m.HoldsByMaster()
	leaves := map[string]time.Duration{}
	for _, h := range slices.Concat(byOld, others) {
		leaves[h.Worker] = max(leaves[h.Worker], h.To)
	}
	for _, h := range byOld {
		g := oldGrant{isBesideMaster: h.Worker == w.besideMaster}
		for _, other := range others {
			if h.Within(other.Period).Length() > 0 {
				g.rivals++
			}
		}
		for _, end := range leaves {
			if end > h.From || end > w.twoMasters.From {
				g.workers++
			}
		}
		all = append(all, g)
	}
	return all
}

// chanceOfRival returns the chance that one of a share of the workers holds a key when a job begins, or takes it before
// the job ends.
func (l *Lab) chanceOfRival(share float64) float64 {
	load := min(1, l.load()) * share
	return 1 - (1-load)*math.Exp(-load)
}

// chanceByOldMaster returns the chance that the two masters grant the same key at once. A trial shows the rivals that
// stayed in it, and chanceOfRival stands for the others.
func (l *Lab) chanceByOldMaster(s *sample, length time.Duration) Estimate {
	if !slices.ContainsFunc(s.tries, func(o *outcome) bool { return o.hasFailedOver }) {
		return Estimate{}
	}
	inTrial, all := float64(s.lab.Scenario.Hosts), float64(l.Scenario.Hosts)
	fleet := inTrial / s.lab.share()
	moreRivals := (1 - 1/all) / (1 - 1/fleet) // no worker is its own rival, which matters more among few
	sameKey := min(1, moreRivals/float64(s.lab.Keys)/l.faster)
	mean, margin := s.meanAndMargin(func(o *outcome) float64 {
		none := 1.0
		for _, g := range o.oldGrants {
			alone := (1 - l.chanceOfRival(moreRivals*(1-float64(g.workers)/fleet))) * (1 - atLeastOnce(sameKey, float64(g.rivals)))
			if g.isBesideMaster { // a split has one such worker, however many there are, and for its whole length
				alone = math.Pow(alone, inTrial/all*max(1, float64(length)/float64(s.length)))
			}
			none *= alone
		}
		return 1 - none
	})
	margin += l.chanceOfRival(1-1/all) * unseenCount / float64(len(s.tries))
	trials := all / fleet / l.faster // that make up one fault
	const rough = 1.25               // chanceOfRival is a model, so trials that agree do not make it exact
	return Estimate{atLeastOnce(mean, trials), atLeastOnce(max(0, mean-margin), trials/rough), atLeastOnce(min(1, mean+margin), trials*rough)}
}

// isRoughOnOldMaster reports whether the error of a sample matters for the violations of a year with some such faults.
func (l *Lab) isRoughOnOldMaster(s *sample, faults float64) bool {
	const enoughTries, leastError = 12, 0.05
	e := l.chanceByOldMaster(s, s.length)
	return e.Mean > 0 && len(s.tries) < enoughTries && faults*(e.High-e.Low)/2 > leastError
}

// steadyFrom returns a length of the fault after which no worker of any trial still waited.
func (l *Lab) steadyFrom(x *role) time.Duration {
	length := l.failover()
	for _, s := range x.samples {
		for _, o := range s.tries {
			length = max(length, o.steadyFrom)
		}
	}
	return length
}
