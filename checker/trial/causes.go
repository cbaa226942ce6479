package trial

import (
	"maps"
	"slices"

	"lockchaos/checker/diagnosis"
	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// This file asks for the causes of each outage that did not end by itself.

// diagnose completes the trials and the progress. A stuck fence is its own cause, and no outage of the lock.
func (j *Judge) diagnose(p *Progress, trials []Trial) {
	for _, e := range j.notes(history.CodeClient) {
		p.Client = e.Text
	}
	if workers := j.neverBack(p); workers != nil {
		p.Causes = diagnosis.Of(j.r, j.lastOutage(workers))
		if p.KeptKey != nil { // that key is the cause
			p.Causes = slices.DeleteFunc(p.Causes, func(d diagnosis.Diagnosis) bool { return d.Cause == diagnosis.Unknown })
		}
	} else if x := j.ending; x.doubt != nil && x.doubt.Why == BusyMachine && j.move() == nil && p.Journal == nil {
		p.Causes = slices.DeleteFunc(diagnosis.Of(j.r, j.lastOutage(x.waiting)), mayComeFromLoad)
	}
	for i, f := range j.faults {
		t := &trials[i]
		switch {
		case j.isRandom() || !t.TookEffect || f.start() == nil || f.hitsOnlyDatabase():
		case t.Scripted != nil && (t.StuckFence || t.Work != Down && t.Work != Stuck):
		case f.movesAddress():
			if j.hasStrandedWorker() {
				t.Causes = diagnosis.Of(j.r, j.lastOutage(j.stranded()))
			}
		case t.Scripted != nil && t.Work == Stuck:
			t.Causes = p.Causes
		default:
			t.Causes = j.causesAtRepair(f)
		}
		if t.Scripted != nil && len(t.Causes) == 0 && !t.StuckFence && (t.Work == Down || t.Work == Stuck) {
			t.Causes = diagnosis.Of(j.r, diagnosis.Outage{})
		}
	}
}

// mayComeFromLoad is false for the causes that rest on a reply or a record of the servers.
func mayComeFromLoad(d diagnosis.Diagnosis) bool {
	return d.Closed || !slices.Contains([]diagnosis.Cause{diagnosis.Blocked, diagnosis.ExpiredSession, diagnosis.DemotedPrimary, diagnosis.Disagreement}, d.Cause)
}

// neverBack returns the workers that did not get the lock again, or nil.
func (j *Judge) neverBack(p *Progress) (workers []string) {
	switch {
	case p.Journal != nil && (p.Journal.End == nil || p.Journal.End.Cause != Client): // the journal has the cause
	case j.hasStuckFence(j.lastWork(), j.end()):
	case p.Stranded != nil:
		return j.stranded()
	case p.KeptKey != nil:
		return p.KeptKey.Waiting
	case p.Stuck != nil && p.Stuck.Waiting == nil:
		return slices.SortedFunc(maps.Keys(j.r.Hosts), facts.ByNumber)
	case p.Stuck != nil:
		for _, w := range p.Stuck.Waiting {
			workers = append(workers, w.Worker)
		}
	}
	return workers
}

// stranded returns the workers whose last absence has no end.
func (j *Judge) stranded() (workers []string) {
	for _, a := range j.away {
		if a.Never {
			workers = append(workers, a.Worker)
		}
	}
	slices.SortFunc(workers, facts.ByNumber)
	return workers
}

// lastOutage reaches from the start of the last fault to the end of the run.
func (j *Judge) lastOutage(workers []string) diagnosis.Outage {
	o := diagnosis.Outage{Period: period{To: j.end()}, Workers: workers, IsFinal: true}
	if e := j.givenUp(); e != nil && e.Fault.Traffic != nil {
		o.Traffic, o.To = e.Fault.Traffic, e.Fault.Traffic.To
	}
	for _, f := range j.faults {
		if f.start() != nil && f.start().T < o.To {
			o.From = max(o.From, f.start().T)
		}
	}
	return o
}

// causesAtRepair returns nil unless a job was still late when we repaired a fault.
func (j *Judge) causesAtRepair(f *fault) []diagnosis.Diagnosis {
	late := j.meter.Since(period{From: f.start().T, To: j.endOf(f)})
	if !j.isDown(f, late) {
		return nil
	}
	part := j.repairedWhileLate(f, late)
	if part == nil {
		return nil
	}
	o := diagnosis.Outage{Period: period{From: part.Start.T, To: j.repairOf(part)}}
	if part.Heal != nil {
		o.Traffic = part.Heal.Fault.Traffic
	}
	o.Workers = j.meter.LateAt(o.To)
	return diagnosis.Of(j.r, o)
}
