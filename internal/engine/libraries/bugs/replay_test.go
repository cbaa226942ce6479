package bugs

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

// tries allows for the bugs that show in nine of ten runs.
const tries = 3

// Each bug shows on the version on which we saw it, and not on a version that passes.
func TestRecord(t *testing.T) {
	testtier.In(t, testtier.Record)
	for _, b := range All() {
		if b.Evidence != Replay {
			t.Logf("%s/%s has no command to repeat: its evidence is %s", b.Library.Name, b.Name(), b.Evidence)
			continue
		}
		t.Run(b.Library.Name+"/"+b.Name(), func(t *testing.T) {
			if lacksKubernetes(b) {
				t.Skip("make record-test runs this after make lease-test, which builds an API server of Kubernetes and its host")
			}
			r := repeat(t, b, b.Seen())
			for n := 1; n < tries && !r.shown; n++ {
				t.Logf("try %d did not show it:\n%s", n, r.output)
				r = repeat(t, b, b.Seen())
			}
			if !r.shown {
				t.Errorf("no %s:\n%s", b.Finding, r.output)
			}
			if b.Lock != "" { // the machine has only one version of a built-in lock
				return
			}
			for _, lock := range b.Passes {
				if r := repeat(t, b, lock); r.shown || !r.judged {
					t.Errorf("%s does not pass:\n%s", lock, r.output)
				}
			}
		})
	}
}

// lacksKubernetes reports whether a bug needs kube-apiserver, and that server or the library's host is missing.
func lacksKubernetes(b *Bug) bool {
	host, _ := kits.Find(b.Library.Name)
	if host.Nodes != "kube-apiserver" {
		return false
	}
	_, err := exec.LookPath(host.Nodes)
	return err != nil || !host.Installed()
}

type repetition struct {
	shown  bool // a run has the finding of the bug
	judged bool // a run had a verdict; chaos repeats those that a busy machine disturbs
	output string
}

func repeat(t *testing.T, b *Bug, lock string) repetition {
	if b.Schedule != "" {
		return repeatSchedule(t, b, lock)
	}
	dir := t.TempDir()
	r := repetition{output: executeUntil(t, append(b.Command(lock), "--results", dir), b.Shows)} // a whole search is slow
	if b.Search && b.Scenario == "" {
		r.judged = len(savedSearches(dir, b.Shows)) > 0
		r.shown = r.judged && savedSearches(dir, b.Shows)[0].first(b.Shows) > 0
		return r
	}
	runs, _ := results.Runs(dir) // without runs, nothing is shown or judged
	for _, run := range runs {
		var a results.Assessment
		if err := results.Load(run, results.VerdictFile, &a); err != nil || a.Verdict == nil {
			t.Fatalf("%s has no verdict: %v\n%s", run, err, r.output)
		}
		found := slices.ContainsFunc(a.Verdict.Findings, func(f checker.Finding) bool {
			return f.ID == b.Finding && !f.Excused && (b.Blame == "" || f.Blame == b.Blame)
		})
		isControl := strings.Contains(run, "+control")
		r.judged = r.judged || !isControl && a.Verdict.Outcome != checker.Inconclusive
		r.shown = r.shown || found && hasEvent(t, run, b.Event)
	}
	return r
}

// repeatSchedule replays the schedule on the lock. An entry is about one bug, so it does not count that another bug of
// the library has the same finding.
func repeatSchedule(t *testing.T, b *Bug, lock string) repetition {
	out := execute(t, append(b.Command(lock), "--lock", lock))
	passed := strings.Contains(out, "The saved test case passes") || strings.Contains(out, "the same finding comes from")
	shown := !passed && strings.Contains(out, "STILL THERE")
	return repetition{shown, shown || passed, out}
}

// execute returns the command and its output. The exit code does not matter.
func execute(t *testing.T, args []string) string { return executeUntil(t, args, nil) }

// executeUntil is like execute, but interrupts the command when its output has one of the words.
func executeUntil(t *testing.T, args, words []string) string {
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	out := &watchedOutput{words: words, found: cancel}
	cmd := exec.CommandContext(ctx, testtier.Program(t), args...)
	cmd.Dir, cmd.Cancel = repo.Root, func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.Stdout, cmd.Stderr = out, out
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return "./chaos " + strings.Join(args, " ") + "\n" + out.text.String()
}

// watchedOutput keeps the output of a command, and calls found for a line of progress with one of the words.
type watchedOutput struct {
	text  strings.Builder
	words []string
	found func()
}

func (w *watchedOutput) Write(p []byte) (int, error) {
	_, causes, _ := strings.Cut(string(p), "Bugs so far: ")
	if slices.ContainsFunc(strings.Fields(strings.ReplaceAll(causes, ",", "")), func(c string) bool { return slices.Contains(w.words, c) }) {
		w.found()
	}
	return w.text.Write(p)
}

// hasEvent reports whether the history of a run has an event with these fields.
func hasEvent(t *testing.T, run string, fields map[string]string) bool {
	text, err := history.OpenText(results.HistoryPath(run))
	if err != nil {
		t.Fatal(err)
	}
	defer text.Close()
	for d := json.NewDecoder(text); d.More(); {
		var event map[string]any
		if err := d.Decode(&event); err != nil {
			t.Fatal(err)
		}
		fits := true
		for key, value := range fields {
			fits = fits && event[key] == value
		}
		if fits {
			return true
		}
	}
	return false
}
