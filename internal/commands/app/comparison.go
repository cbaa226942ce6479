package app

import (
	"fmt"
	"strings"

	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/plural"
)

// The verdicts of a Comparison, beside NoAnswer.
const (
	Damage   Verdict = "damage"
	NoDamage Verdict = "no damage"
)

// Comparison is the result of Lab.Twice.
type Comparison struct {
	Command  []string   `json:"command"`
	Verdict  Verdict    `json:"verdict"`
	Locks    []Lock     `json:"locks"`
	Advisory []Advisory `json:"advisory,omitempty"`
	Doubts   []Doubt    `json:"doubts,omitempty"`
	Stops    []Stop     `json:"stops"`
	Observed []string   `json:"observed"`
	Varying  []string   `json:"varying,omitempty"` // values that differ between serial runs
	Notes    []string   `json:"notes,omitempty"`
	Trusted  []string   `json:"trusted,omitempty"` // repeated requests that the vendor is trusted to carry out once
	Reads    []string   `json:"reads,omitempty"`   // requests that were not compared, such as a GET
	Open     []string   `json:"open,omitempty"`    // reasons why the absence of damage proves nothing

	rounds *verdict.Case
}

// Stop is one overlapped run.
type Stop verdict.Stop

// UnmarshalJSON lets verdict upgrade the stop of an earlier release.
func (s *Stop) UnmarshalJSON(text []byte) error { return (*verdict.Stop)(s).UnmarshalJSON(text) }

// compare judges all rounds.
func compare(c *verdict.Case) *Comparison {
	r := verdict.Judge(c, Names{Ignore: c.Ignore}.ignored)
	report := &Comparison{Verdict: NoDamage, Varying: r.Varying, Notes: r.Notes, Trusted: r.Trusted, Reads: r.Reads, Open: r.Open, rounds: c}
	for _, s := range r.Stops {
		report.Stops = append(report.Stops, Stop(s))
	}
	if r.Damaged {
		report.Verdict = Damage
	} else if len(r.Open) > 0 {
		report.Verdict = NoAnswer
	}
	return report
}

const (
	overtakenOrder = "the first copy was stopped, the second ran as far as it could, and then the first went on"
	crossedOrder   = "both copies read, the first one wrote, and then the second"
	damageAdvice   = "To fix this, use compare-and-set on a version column in place of any fencing token, and read the version before the data. " +
		"Make all writes in one transaction or Lua script that increments the version. If the version has changed since the read, " +
		"write nothing, release the lock and start again. A request to another service needs an idempotency key. See docs/fencing.md."
)

// count returns the number of stops of one order that have a result.
func (c *Comparison) count(crossed bool, result string) (n int) {
	for _, s := range c.Stops {
		if s.Crossed == crossed && s.Result == result {
			n++
		}
	}
	return n
}

// orders names the orders that showed no damage, and the one that did not happen.
func (c *Comparison) orders() string {
	text := fmt.Sprintf("At %s, %s.", plural.Count(c.count(false, verdict.NoDamage), "stop"), overtakenOrder)
	crossed, missed := c.count(true, verdict.NoDamage), c.count(true, verdict.NotReached)
	switch {
	case crossed+missed == 0:
		return text + " Not tested: " + crossedOrder + "."
	case crossed == 0:
		return fmt.Sprintf("%s Not reached at %s: %s.", text, plural.Count(missed, "stop"), crossedOrder)
	}
	text += fmt.Sprintf(" At %s, %s.", plural.Count(crossed, "stop"), crossedOrder)
	if missed > 0 {
		text += fmt.Sprintf(" That order was not reached at %d more.", missed)
	}
	return text
}

// Conclusion returns the verdict in one line, with its reach or with all that an answer needs.
func (c *Comparison) Conclusion() string {
	switch c.Verdict {
	case Damage:
		order := overtakenOrder
		if c.count(true, verdict.Damage) > 0 {
			order = crossedOrder
		}
		return "Damage: " + order + ". Running the two copies one after the other never gives this outcome. " + damageAdvice
	case NoAnswer:
		return "No answer: nothing was proved. " + c.reasons()
	}
	limits := ""
	if len(c.Trusted) > 0 {
		limits = " chaos trusted the vendor to ignore a repeated " + shorten(strings.Join(c.Trusted, ", ")) + "."
	}
	if len(c.Locks) == 0 {
		limits += " chaos expired no lease, because it found no lock in Redis."
	}
	reads := ""
	if len(c.Reads) > 0 {
		reads = " Requests that count as reads were not compared: " + shorten(strings.Join(c.Reads, ", ")) + ". If one of them has a side effect, pass a --check command that prints your mock's log."
	}
	return fmt.Sprintf("No damage. %s%s Compared: %s.%s Other services and files were not observed: they need --through or --check.", c.orders(), limits, strings.Join(c.Observed, ", "), reads)
}

func (c *Comparison) reasons() string { return strings.Join(c.Open, " ") }

// Save writes the result into a directory: a page, and the same data as JSON.
func (c *Comparison) Save(dir string) error { return savePage(dir, c, c.document()) }

// SaveRounds writes all that was judged into a directory. The file holds the data of the application.
func (c *Comparison) SaveRounds(dir string) error { return results.Save(dir, RoundsFile, c.rounds) }

// RoundsFile has the data of the application, so no copy of a result has it.
const RoundsFile = "rounds.json"
