package tally

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/hammer/internal/plan"
	"lockchaos/history"
	"lockchaos/internal/outage"
)

// Run is one saved run.
type Run struct {
	History *history.History
	Verdict *checker.Verdict // nil if it has none yet
	Dir     string           // within the folder of the call
	Round   int
	// CutShort is set if the user has ended the run. It then promises no faults, and its lock is not stuck.
	CutShort bool
	// HasOneServer is set if the lock has no other server than the one that a fault hits.
	HasOneServer bool
	// MayOverrun is set if the user has chosen work that outlasts the lease. Such a holder reads, but does not write.
	MayOverrun bool
	// MachineTime is set for a round of random faults. It is their time, summed over the machines.
	MachineTime time.Duration
	Redsync     Redsync
}

// counter counts one run.
type counter struct {
	Run
	r      *facts.Run
	lock   *facts.Lock
	faults []*fault

	isRandom bool
	// hasFalseClaims is set if the checker has caught the client at a claim that the servers do not back.
	hasFalseClaims bool

	working, holds []facts.Interval
	meter          *outage.Meter
	away           []Absence
	lastGrant      map[string]*facts.Grant // by worker
	stuckFences    []*history.Event
	silent         map[int64]bool // the acquires that asked no server
	ending         ending
}

func newCounter(run Run) (*counter, error) {
	r, err := facts.New(run.History)
	if err != nil {
		return nil, err
	}
	c := &counter{Run: run, r: r, lock: &facts.Lock{Resource: &facts.Resource{Rules: &r.Rules}}, faults: faultsOf(r)}
	if len(r.Locks) > 0 {
		c.lock = r.Locks[0]
	}
	c.isRandom = run.MachineTime > 0 || len(c.faults) > 0 && c.faults[0].kind == plan.Random
	if c.Verdict == nil || c.isRandom {
		if c.Verdict, err = checker.JudgeRun(r, checker.Options{DemandMonotonic: c.isRandom}); err != nil {
			return nil, err
		}
	}
	c.hasFalseClaims = slices.ContainsFunc(c.Verdict.Findings, func(f checker.Finding) bool {
		return f.LibraryFault() && (f.ID == checker.NoGrant || f.ID == checker.FalseLease)
	})
	c.lastGrant = map[string]*facts.Grant{}
	for _, g := range c.lock.Grants {
		c.lastGrant[g.Host] = g
	}
	c.meter, c.silent = outage.New(r, c.lock, run.MayOverrun), map[int64]bool{}
	for i, e := range run.History.Events {
		switch e.Code {
		case history.CodeStuckFence:
			c.stuckFences = append(c.stuckFences, &run.History.Events[i])
		case history.CodeAskedNoServer:
			c.silent[e.Op] = true
		case history.CodePaced:
			c.meter.Paced[e.Op] += time.Duration(e.Value)
		}
	}
	c.working = r.Working(c.lock)
	c.holds = c.findHolds()
	if !c.isRandom {
		c.leaveOutStagedWork()
	}
	c.ending = c.findEnding()
	c.away = c.absences()
	return c, nil
}

func (c *counter) ttl() time.Duration { return c.History.Header.TTL }

// Count counts one run. A run that the machine disturbed counts like any other: its stalls are further pauses, and
// the ledger of the resource is true however late it was written.
func Count(run Run) (*Counts, error) {
	c, err := newCounter(run)
	if err != nil {
		return nil, err
	}
	if node := c.deadServer(); node != "" && !c.isStaging() {
		return &Counts{Error: c.problem(fmt.Sprintf("the server %s went away, and no fault of chaos did that", node))}, nil
	}
	work, err := oracle.ConsultOn(c.r, oracle.PropertyWork, oracle.Limits{})
	if err != nil {
		return nil, err
	}
	v := c.Verdict
	n := &Counts{
		Runs: 1, Added: int64(v.Counts.Writes), Value: v.Counts.Final, Lost: int64(c.lock.Resource.Missing()), Refused: v.Counts.Refused,
		Holders: Worse(work.Porcupine, c.porcupineOn(oracle.PropertyMutex)), Data: c.porcupineOn(oracle.PropertyResource), Plot: c.plot(),
	}
	n.makeMaps()
	n.WrongWrites = len(n.Plot.Wrong)
	if v.Disturbed != "" {
		n.Disturbed = 1
	}
	if !c.isRandom {
		c.countStagedFaults(n)
	}
	absences := c.countAbsences(n)
	c.countFindings(n)
	c.countMistakes(n)
	c.countIncidents(n)
	if c.isRandom {
		c.countRandom(n)
	} else {
		c.countTrials(n)
		c.confirmLongLease(n)
	}
	c.measureTimes(n)
	c.countContention(n, absences)
	c.judgeEnding(n)
	if n.Journal != nil {
		c.judgeStaging(n)
	}
	n.Gap = cmp.Or(n.Gap, c.problem(c.gap(n)))
	if n.Gap != nil && c.isRandom {
		n.Random.Spoilt = 1
	}
	return n, nil
}

func (c *counter) countStagedFaults(n *Counts) {
	c.moveBareMajorities()
	for _, f := range c.faults {
		if f.tookEffect() && f.seeksTwoHolders() {
			n.Faults[f.kind.Name]++
		}
		if c.isHindered(f) && f.seeksTwoHolders() {
			n.Hindered[f.kind.Name]++
		}
	}
}

// countAbsences follows each worker through a failover behind one address.
func (c *counter) countAbsences(n *Counts) []Absence {
	if c.move() == nil && !c.isStaging() {
		return nil
	}
	absences := c.away
	c.countService(n, absences)
	if n.Service != nil || c.isStaging() && len(c.lock.Grants) > 0 {
		n.Stranded = c.strandedIn(absences)
	}
	if c.isStaging() {
		n.Journal = c.journal(absences)
	}
	return absences
}

func (c *counter) porcupineOn(property string) string {
	for _, o := range c.Verdict.Oracles {
		if o.Property == property {
			return o.Porcupine
		}
	}
	return oracle.AnswerUnknown
}

func (c *counter) problem(words string) *Problem {
	if words == "" {
		return nil
	}
	return &Problem{words, c.Dir}
}

func (c *counter) countFindings(n *Counts) {
	for _, f := range c.Verdict.Findings {
		switch {
		case checker.Damage(f.ID):
			n.Damage += f.Number()
			n.Wrong = cmp.Or(n.Wrong, c.problem(f.Words))
		case f.ID == checker.RefusedHolder:
			n.Rightful += f.Number()
		case f.ID == checker.TokenRegression && f.Blame == checker.BlameService:
			n.FallenTokens += f.Number()
		}
	}
	if n.Data == oracle.AnswerIllegal {
		n.Wrong = cmp.Or(n.Wrong, c.problem("the writes are not linearizable"))
	}
}

// measureTimes finds how long the workers worked. Without faults, it also finds the longest outage since all of them
// were ready.
func (c *counter) measureTimes(n *Counts) {
	if len(c.lock.Grants) == 0 {
		return
	}
	n.Worked = c.workEnd() - c.lock.Grants[0].Got()
	if c.move() != nil { // the wait for the last worker is no work
		n.Worked = c.lock.Grants[len(c.lock.Grants)-1].Got() - c.lock.Grants[0].Got()
	}
	if len(c.faults) == 0 {
		n.Outage.Length = slices.MaxFunc(c.meter.Standstills(period{From: c.ready(), To: c.workEnd()}), outage.Longer).Length()
	}
}

// ready returns the time by which the first grant and the first reply to each worker had come.
func (c *counter) ready() time.Duration {
	ready, answered := c.lock.Grants[0].Got(), map[string]bool{}
	for _, o := range c.lock.Acquires {
		if o.Ret != nil && !answered[o.Call.Host] {
			answered[o.Call.Host] = true
			ready = max(ready, o.Ret.T)
		}
	}
	return ready
}

// workEnd returns the time of the last call of a worker.
func (c *counter) workEnd() time.Duration {
	if len(c.r.Ops) == 0 {
		return 0
	}
	return c.r.Ops[len(c.r.Ops)-1].Call.T
}
