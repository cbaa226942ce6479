package tally

import (
	"cmp"
	"fmt"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/engine/scenario"
	"lockchaos/workloads/workload"
)

// Run is one judged run.
type Run struct {
	// Scenario names the library, and says whether the faults were random.
	Scenario *scenario.Scenario
	Guard    string
	Verdict  *checker.Verdict
	Evidence *evidence.Source
	Dir      string // within the folder of the test
	Round    int
}

// counter counts one run.
type counter struct {
	Run
	guard    workload.Form
	progress *trial.Progress
	counts   *Counts
}

// Count counts one run. The writes of a disturbed run count like any others: its stalls are further pauses, and
// the ledger of the resource is true however late it was written.
func Count(run Run) *Counts {
	v, p := run.Verdict, run.Verdict.Progress
	c := &counter{Run: run, guard: GuardOf(run.Scenario.Workload.Kind, run.Guard), progress: p}
	if p.DeadServer != "" {
		return &Counts{Error: c.problem(fmt.Sprintf("the server %s stopped, although chaos had injected no such fault", p.DeadServer))}
	}
	n := &Counts{
		Runs: 1, Worked: p.Worked, Added: int64(v.Counts.Writes), Value: v.Counts.Final, Lost: p.Lost, WrongWrites: p.WrongWrites,
		Acquires: v.Counts.Acquires, Handovers: p.Handovers, Held: max(0, p.Between-v.NoHolder), Won: p.Won, Wasted: p.Wasted, Bare: p.Bare,
		Refused: v.Counts.Refused, Holders: v.Holders(), Data: v.Data(), Plot: run.Evidence.Plot(),
	}
	c.counts = n
	n.makeMaps()
	if n.Holders == checker.Undecided {
		n.Unchecked = 1
	}
	if v.Disturbed != "" {
		n.Disturbed = 1
	}
	if len(v.Trials) == 0 {
		n.Outage.Length = p.LongestOutage
	}
	c.countFindings()
	c.countJobs()
	c.countBugs()
	c.countViolations()
	c.countTrials()
	c.countService()
	c.countJournal()
	n.Stuck, n.Gap = c.problem(c.stuckWords()), c.problem(c.gapWords())
	n.SeenClient = p.Client
	if p.Stranded == nil || p.Journal != nil { // otherwise the trial has them
		n.Causes = p.Causes
	}
	if run.Scenario.RandomFaults {
		c.countRandom()
	}
	return n
}

func (c *counter) problem(words string) *Problem {
	if words == "" {
		return nil
	}
	return &Problem{words, c.Dir}
}

func (c *counter) countFindings() {
	n, isClaimed := c.counts, c.isClaimed()
	for _, f := range c.Verdict.Findings {
		switch {
		case checker.OfJob(f.ID) && !isClaimed: // countJobs has it
		case checker.Damage(f.ID):
			n.Damage += f.Number()
			if isClaimed || !c.guard.Protects() {
				n.Wrong = cmp.Or(n.Wrong, c.problem(f.Words))
			}
		case f.ID == checker.RefusedHolder:
			n.Rightful += f.Number()
		case f.ID == checker.TokenRegression && f.Blame == checker.BlameService:
			n.FallenTokens += f.Number()
		}
	}
	if _, k := c.databaseTrial(); n.Data == checker.NotLinearizable && (k == nil || isClaimed) {
		n.Wrong = cmp.Or(n.Wrong, c.problem("the writes are not linearizable"))
	}
}
