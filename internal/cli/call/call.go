// Package call records in its folder that a command has begun, and how it has ended.
package call

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/git"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/sys/gate"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/redact"
)

// Begin gives a result its folder, and records there that the call has begun. The folder is into, or else a new
// one below root. The caller must call End.
func Begin(r *results.Result, root, into string) (err error) {
	if r.Started.IsZero() {
		r.Started = time.Now()
	}
	if into == "" {
		r.Commit, r.Clean = git.Head()
		r.Dir, err = results.NewBatch(root, r.Started)
	} else {
		planned := resultstore.Open(into)
		r.Dir, r.Name, r.Call = into, planned.Name, planned.Call
		redact.KeepIn(into)
	}
	if err == nil {
		err = resultstore.Begin(r)
	}
	return exit.Harness(err)
}

// End records how a call has ended, and makes r its result. outcome is the error of the command, which End returns.
func End(ctx context.Context, r *results.Result, outcome error) error {
	code, gap := exit.Code(exit.WithSignal(ctx, outcome)), ""
	switch code {
	case exit.Pipe: // only the output was lost
		code = results.ExitExpected
	case results.ExitUsage, results.ExitHarness, results.ExitInterrupted:
		if outcome.Error() != "" {
			gap = clean.Line(outcome.Error(), 500)
		}
	}
	if flag, ok := errors.AsType[*input.FlagError](outcome); ok {
		r.WrongFlag = flag.Name
	}
	files, _ := os.ReadDir(r.Dir) // End reports a folder that is gone
	files = slices.DeleteFunc(files, func(f os.DirEntry) bool { return f.Name() == redact.SentFile })
	wrongCall := code == results.ExitUsage && r.Name == "" && len(files) == 1
	if wrongCall { // it must not become the latest result
		return errors.Join(outcome, os.RemoveAll(r.Dir))
	}
	gate.Admit(Remote(r.Call)) // it has run, so --failed may repeat it
	gate.Remember(filepath.Dir(r.Dir))
	ended, err := resultstore.End(r, code, gap)
	*r = *ended
	if code == results.ExitUsage && r.Name != "" && err == nil { // the answer of its suite has the error
		return exit.Quietly(code)
	}
	return exit.JoinSaving(outcome, err)
}

// EndWithReports is like End, and then saves the reports that need the whole result.
func EndWithReports(ctx context.Context, r *results.Result, outcome error) error {
	err := End(ctx, r, outcome)
	if r.Page == "" {
		return err
	}
	return exit.JoinSaving(err, show.SaveReports(r))
}

func SameFolder(a, b string) bool {
	a, errA := filepath.Abs(a)
	b, errB := filepath.Abs(b)
	return errA == nil && errB == nil && a == b
}

// Heading returns what is known of a planned result before its call begins.
func Heading(planned *results.Result, call []string) *results.Result {
	return &results.Result{Kind: planned.Kind, Subject: planned.Subject, World: planned.World, Shard: planned.Shard, Call: call}
}
