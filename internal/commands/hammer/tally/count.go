package tally

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/checker/outage"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/libraries/bugs"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// Run is one saved run.
type Run struct {
	History *history.History
	Verdict *checker.Verdict // nil if it has none yet
	Dir     string           // within the folder of the call
	Round   int
	// CutShort is set if the user has ended the run. It then promises no faults, and its lock is not stuck.
	CutShort bool
	// NameMoved is set if the name of the user's own Redis has begun to lead to other IP addresses. Client is the
	// library that talks to it, if we know that.
	NameMoved bool
	Client    string

	// The other fields come from the scenario, see RunOf.

	// HasOneServer is set if the lock has no other server than the one that a fault hits.
	HasOneServer bool
	// mayOverrun is set if the user has chosen work that outlasts the lease. Such a holder reads, but does not write.
	mayOverrun bool
	// patience is the time without progress after which the runner gives up, or 0.
	patience time.Duration
	isRandom bool
	// machineTime is the time of the faults, summed over the machines.
	machineTime time.Duration
	redsync     redsyncUse
	// listed has the known bugs of a library that runs with its defaults.
	listed []*bugs.Bug
}

// RandomAbout marks the scenario of a random round, which may have no fault.
const RandomAbout = "workers hammer the resource under random faults"

// RunOf takes all that a verdict needs from the two files that each saved run has. s may be nil.
func RunOf(h *history.History, s *scenario.Scenario) Run {
	if s == nil {
		return Run{History: h}
	}
	servers, name := len(s.NodeNames()), path.Base(s.Name)
	// 0.9.0 marks a shrunk round only by its name.
	isNamedAfterCause := slices.ContainsFunc(Causes(), func(k *plan.Kind) bool { return k.Name == checker.CauseNamed(name) }) ||
		slices.ContainsFunc(checker.IDs(), func(id string) bool { return strings.HasPrefix(name, id) })
	outlastsLease := func(work locks.Duration) bool { return outage.MayOverrun(work.D(), s.Lock.TTL.D()) }
	return Run{
		History: h, HasOneServer: servers == 1, mayOverrun: slices.ContainsFunc(s.Workload.Work, outlastsLease), redsync: redsyncUseOf(s.Lock),
		patience: s.Workload.Recover.D(), listed: listedBugs(s),
		isRandom: s.About == RandomAbout || isNamedAfterCause, machineTime: s.Workload.For.D() * time.Duration(s.Hosts+servers),
	}
}

// analyser counts one run.
type analyser struct {
	Run
	r      *facts.Run
	lock   *facts.Lock
	faults []*fault

	holds       []facts.Interval
	meter       *outage.Meter
	away        []Absence
	lastGrant   map[string]*facts.Grant // by worker
	stuckFences []*history.Event
	silent      map[int64]bool // the acquires that asked no server
	ending      ending
	paced       map[int64]time.Duration // for how long chaos has held back an acquire
}

func newAnalyser(run Run) (*analyser, error) {
	r, err := facts.New(run.History)
	if err != nil {
		return nil, err
	}
	c := &analyser{Run: run, r: r, lock: &facts.Lock{Resource: &facts.Resource{Rules: &r.Rules}}, faults: faultsOf(r)}
	if len(r.Locks) > 0 {
		c.lock = r.Locks[0]
	}
	c.isRandom = c.isRandom || len(c.faults) > 0 && c.faults[0].kind == plan.Random
	if c.Verdict == nil {
		if c.Verdict, err = checker.JudgeRun(r, checker.Options{}); err != nil {
			return nil, err
		}
	}
	c.lastGrant = map[string]*facts.Grant{}
	for _, g := range c.lock.Grants {
		c.lastGrant[g.Host] = g
	}
	c.meter, c.silent, c.paced = outage.New(r, c.lock, run.mayOverrun), map[int64]bool{}, map[int64]time.Duration{}
	for i, e := range run.History.Events {
		switch e.Code {
		case history.CodeStuckFence:
			c.stuckFences = append(c.stuckFences, &run.History.Events[i])
		case history.CodeAskedNoServer:
			c.silent[e.Op] = true
		case history.CodePaced:
			c.paced[e.Op] += time.Duration(e.Value)
		}
	}
	c.holds = r.Holds(c.lock)
	c.ending = c.findEnding()
	c.away = c.absences()
	return c, nil
}

func (c *analyser) ttl() time.Duration { return c.History.Header.TTL }

// Count counts one run. A run that the machine disturbed counts like any other: its stalls are further pauses, and
// the ledger of the resource is true however late it was written.
func Count(run Run) (*Counts, error) {
	c, err := newAnalyser(run)
	if err != nil {
		return nil, err
	}
	if node := c.deadServer(); node != "" && !c.isOnUsersServer() {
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
	if n.Holders == oracle.AnswerUnknown {
		n.Unchecked = 1
	}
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
		c.countTries(n)
		c.confirmLongLease(n)
		c.blameKeptKey(n)
	}
	for i, m := range n.Mistakes {
		n.Mistakes[i].Exhibit = c.exhibitOfMistake(m)
	}
	c.measureTimes(n)
	c.countContention(n, absences)
	c.judgeEnding(n)
	if n.Journal != nil {
		c.judgeStaging(n)
	}
	n.Gap = cmp.Or(n.Gap, c.problem(c.gap(n)))
	if n.Gap != nil && c.isRandom {
		n.Random.Inconclusive = 1
	}
	return n, nil
}

func (c *analyser) countStagedFaults(n *Counts) {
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
func (c *analyser) countAbsences(n *Counts) []Absence {
	if c.move() == nil && !c.isOnUsersServer() {
		return nil
	}
	absences := c.away
	c.countService(n, absences)
	if n.Service != nil || c.isOnUsersServer() && len(c.lock.Grants) > 0 {
		n.Stranded = c.strandedIn(absences)
	}
	if c.isOnUsersServer() {
		n.Journal = c.journal(absences)
	}
	return absences
}

func (c *analyser) porcupineOn(property string) string {
	for _, o := range c.Verdict.Oracles {
		if o.Property == property {
			return o.Porcupine
		}
	}
	return oracle.AnswerUnknown
}

func (c *analyser) problem(words string) *Problem {
	if words == "" {
		return nil
	}
	return &Problem{words, c.Dir}
}

func (c *analyser) countFindings(n *Counts) {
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

// measureTimes finds how long the workers worked. Without faults, it also finds the longest outage.
func (c *analyser) measureTimes(n *Counts) {
	if len(c.lock.Grants) == 0 {
		return
	}
	n.Worked = c.workEnd() - c.lock.Grants[0].Got()
	if c.move() != nil { // the wait for the last worker is no work
		n.Worked = c.lock.Grants[len(c.lock.Grants)-1].Got() - c.lock.Grants[0].Got()
	}
	if len(c.faults) == 0 {
		n.Outage.Length = c.meter.Longest().Lost
	}
}

// workEnd returns the time of the last call of a worker.
func (c *analyser) workEnd() time.Duration {
	if len(c.r.Ops) == 0 {
		return 0
	}
	return c.r.Ops[len(c.r.Ops)-1].Call.T
}
