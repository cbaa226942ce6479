package main

import (
	"context"
	"encoding/csv"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"lockchaos/internal/gate"
	"lockchaos/report/clean"
	"lockchaos/results"
	"lockchaos/results/kinds"
)

// intoFlag is the hidden flag with which a suite gives each of its parts a folder.
const intoFlag = "into"

func addInto(flags *pflag.FlagSet, into *string) {
	flags.StringVar(into, intoFlag, "", "")
	flags.Lookup(intoFlag).Hidden = true
}

// begin gives a result its folder, and records there that the call has begun. The folder is into, or else a new
// one below root. The caller must call end.
func begin(r *results.Result, root, into string) (err error) {
	if r.Started.IsZero() {
		r.Started = time.Now()
	}
	if into == "" {
		r.Dir, err = results.NewBatch(root, r.Started)
	} else {
		planned := kinds.Open(into)
		r.Dir, r.Name, r.Call = into, planned.Name, planned.Call
	}
	if err == nil {
		err = kinds.Begin(r)
	}
	if err != nil {
		return harness(err)
	}
	return nil
}

// end records how a call has ended, and makes r its result. outcome is the error of the command, which end returns.
func end(ctx context.Context, r *results.Result, outcome error) error {
	code, gap := exitCodeOf(withSignal(ctx, outcome)), ""
	switch code {
	case exitPipe: // only the output was lost
		code = results.ExitExpected
	case results.ExitUsage, results.ExitHarness, results.ExitInterrupted:
		if outcome.Error() != "" {
			gap = clean.Line(outcome.Error(), 500)
		}
	}
	files, _ := os.ReadDir(r.Dir) // End reports a folder that is gone
	wrongCall := code == results.ExitUsage && r.Name == "" && len(files) == 1
	if wrongCall { // it must not become the latest result
		return errors.Join(outcome, os.RemoveAll(r.Dir))
	}
	gate.Admit(remoteCall(r.Call)) // it has run, so --failed may repeat it
	gate.Remember(filepath.Dir(r.Dir))
	ended, err := kinds.End(r, code, gap)
	*r = *ended
	return joinSaving(outcome, err)
}

// endWithReports is like end, and then saves the reports that need the whole result.
func endWithReports(ctx context.Context, r *results.Result, outcome error) error {
	err := end(ctx, r, outcome)
	if r.Page == "" {
		return err
	}
	return joinSaving(err, saveReports(r))
}

// joinSaving adds an error of saving to the outcome of a command. A failure or an interrupt keeps its exit code.
func joinSaving(outcome, unsaved error) error {
	if exitCodeOf(outcome) == results.ExitExpected {
		outcome = nil
	}
	return joinShutdown(outcome, unsaved)
}

// givenFlags returns the flags that the user has set and that fit, as arguments.
func givenFlags(flags *pflag.FlagSet, fits func(name string) bool) (args []string) {
	flags.Visit(func(f *pflag.Flag) {
		if !fits(f.Name) {
			return
		}
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		if f.Value.Type() == "stringSlice" {
			values = []string{commaList(values)}
		}
		for _, value := range values {
			args = append(args, "--"+f.Name+"="+value)
		}
	})
	return args
}

// commaList returns the value of a flag that takes a list.
func commaList(words []string) string {
	var line strings.Builder
	_ = csv.NewWriter(&line).WriteAll([][]string{words}) // a strings.Builder never fails
	return strings.TrimSuffix(line.String(), "\n")
}

// callOf returns the arguments that repeat a command, without the flags for its output.
func callOf(kind results.Kind, flags *pflag.FlagSet) []string {
	decidesWork := func(name string) bool {
		return !slices.Contains([]string{"results", intoFlag, "shard", "format", "verbose"}, name)
	}
	return append([]string{string(kind)}, givenFlags(flags, decidesWork)...)
}
