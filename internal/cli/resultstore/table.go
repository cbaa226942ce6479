package resultstore

import (
	"io"
	"slices"

	"lockchaos/internal/commands/app"
	"lockchaos/internal/commands/explore"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/versus"
	"lockchaos/internal/engine/results"
)

// Traits says how the commands treat one kind of result.
type Traits struct {
	Kind results.Kind
	// File has the data of a result.
	File string
	// Repeatable is set if chaos run --failed may repeat the call.
	Repeatable bool
	// Whole is set if the result is one experiment, whose runs mean nothing alone. JUnit lists its checks, not its
	// runs. Shards do not split it, unless it has rounds of random faults.
	Whole bool
	// Answer loads the answer that the command has printed. It is nil for a kind without one. It returns nil for
	// a result with a gap that this answer would hide.
	Answer func(r *results.Result) (answer, error)

	read func(text []byte) (*results.Result, error)
}

// answer writes the format terminal, verbose, comment, markdown or html. dir is the folder of the result, and
// columns is the width of a terminal, or 0.
type answer = func(w io.Writer, format, dir string, columns int) error

// table has one entry for each kind. A folder without result.json gets the first kind whose file it has. The
// order matters, because a search also has the summary of a run, and a run may have a file named like that of app.
var table = []Traits{
	{Kind: results.KindExplore, File: results.SearchFile, read: described[explore.Result], Repeatable: true},
	{Kind: results.KindVersus, File: versus.File, read: described[versus.Comparison], Repeatable: true, Whole: true, Answer: answerOfVersus},
	{Kind: results.KindHammer, File: hammer.File, read: described[hammer.Result], Repeatable: true, Whole: true, Answer: answerOfHammer},
	{Kind: results.KindSweep, File: results.SweepFile, read: readSweep},
	{Kind: results.KindRun, File: results.SummaryFile, read: readSummary, Repeatable: true},
	{Kind: results.KindApp, File: app.File, read: app.Describe, Repeatable: true, Whole: true, Answer: answerOfApp},
}

// All returns the traits of each kind of result.
func All() []Traits { return slices.Clone(table) }

// Of returns the traits of a kind of result. It returns empty traits for an unknown kind.
func Of(kind results.Kind) Traits {
	if i := slices.IndexFunc(table, func(x Traits) bool { return x.Kind == kind }); i >= 0 {
		return table[i]
	}
	return Traits{}
}

func answerOfVersus(r *results.Result) (answer, error) {
	c := versus.Comparison{Dir: r.Dir}
	if err := results.Load(r.Dir, versus.File, &c); err != nil {
		return nil, err
	}
	if !r.Complete && c.Describe().Complete { // the answer names only the gaps of its own table
		return nil, nil
	}
	return func(w io.Writer, format, _ string, columns int) error { return c.Write(w, format, columns) }, nil
}

func answerOfApp(r *results.Result) (answer, error) {
	if r.Unended {
		return nil, nil
	}
	c, err := app.OpenComparison(r.Dir)
	if c == nil {
		return nil, err
	}
	return c.Write, nil
}

func answerOfHammer(r *results.Result) (answer, error) {
	if r.Unended {
		return nil, nil
	}
	c, err := hammer.Open(r.Dir)
	if err != nil {
		return nil, err
	}
	return c.Write, nil
}
