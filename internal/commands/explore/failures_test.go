package explore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/simulated"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/libraries/bugs"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// toRecord returns a value of --only, if TestSavedFailures must first save a failure of one bug from such a search.
func toRecord() string {
	if testtier.BugsShort.Setting("BUG") == "" {
		return ""
	}
	return testtier.BugsShort.Setting("ONLY")
}

// TestSavedFailures is the short form of make bugs. A default search still plans the saved schedule of a known bug, and
// that schedule still shows the bug under its name.
func TestSavedFailures(t *testing.T) {
	testtier.In(t, testtier.BugsShort)
	for _, b := range bugs.All() {
		file := filepath.Join("testdata", "failures", b.Library.Name, b.Name()+".json")
		text, err := os.ReadFile(file)
		if errors.Is(err, os.ErrNotExist) && toRecord() == "" {
			continue
		}
		t.Run(b.Library.Name+"/"+b.Name(), func(t *testing.T) {
			plan := defaultSearch(t, b)
			if toRecord() != "" {
				text = recordFailure(t, plan, b, file)
			}
			var saved stepping.Schedule
			if err := json.Unmarshal(text, &saved); err != nil {
				t.Fatalf("%s: %v", file, err)
			}
			o, err := runAsPlanned(t.Context(), plan, saved)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range o.Faults {
				t.Logf("%s: %s. %s %s", c.Bug.Name, c.Harm, c.Bug.Facts, c.Bug.Test)
			}
			if !showsBug(o, b) {
				t.Errorf("%s shows none of %s", saved.Describe(), b.Shows)
			}
		})
	}
}

func showsBug(o *search.Outcome, b *bugs.Bug) bool {
	return slices.ContainsFunc(o.Faults, func(c cause.Cause) bool { return slices.Contains(b.Shows, c.Bug.Name) })
}

// defaultSearch installs the version on which we saw a bug, and returns its search.
func defaultSearch(t *testing.T, b *bugs.Bug) search.Search {
	o := Options{Lock: b.Seen(), Nodes: b.Nodes, Jobs: 1}
	if b.Form != "" {
		o.Settings = map[string]any{"kind": b.Form}
	}
	o.CheckHost = func(command []string) error {
		library, _ := libraries.OfCommand(command) // the plan has checked it
		return library.Install(t.Context(), t.Output())
	}
	plan, err := o.plan()
	if err != nil {
		t.Fatal(err)
	}
	site, err := o.open(t.Context(), plan.Subject)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(site.close)
	site.Machine.Command = []string{testtier.Program(t), "host"}
	if err := site.equip(t.Context(), &plan, o.Jobs); err != nil {
		t.Fatal(err)
	}
	return plan
}

// runAsPlanned comes to a schedule as a default search does: each run must pass, and offer the next step.
func runAsPlanned(ctx context.Context, plan search.Search, saved stepping.Schedule) (*search.Outcome, error) {
	s := stepping.Schedule{Situation: saved.Situation, Calls: saved.Calls}
	for {
		o, err := plan.Conclude(ctx, search.Job{Job: stepping.Job{Schedule: s}, Exact: true})
		switch rest := saved.Deviations[len(s.Deviations):]; {
		case err != nil:
			return nil, err
		case o.Doubt != "" || o.Diverged:
			return nil, fmt.Errorf("%s has no verdict: diverged %t, %s", s.Describe(), o.Diverged, o.Doubt)
		case s.Deviations == nil && s.Generated() && !isFixedCaller(s, o):
			return nil, fmt.Errorf("a default search does not generate %q", s.Calls)
		case len(rest) == 0:
			return o, nil
		case o.Faults != nil || !slices.Contains(o.Next, rest[0]) || s.With(rest[0]).Depth() > 1:
			return nil, fmt.Errorf("a default search does not plan %s", s.With(rest[0]).Describe())
		default:
			s = s.With(rest[0])
		}
	}
}

func isFixedCaller(s stepping.Schedule, o *search.Outcome) bool {
	for n := range stepping.FixedCallers(*o.Can) {
		if stepping.Caller(*o.Can, n+1).Calls == s.Calls {
			return true
		}
	}
	return false
}

// recordFailure saves the first schedule of a search that shows a bug.
func recordFailure(t *testing.T, plan search.Search, b *bugs.Bug, file string) []byte {
	ctx, stop := context.WithCancel(t.Context()) // a search that is stopped does not shrink its schedules
	defer stop()
	isWanted := func(name string) bool { return slices.Contains(b.Shows, name) }
	plan.Only, plan.Depth = strings.Split(toRecord(), ","), 1
	plan.Progress = func(_ int, _ results.Level, found []string) {
		if slices.ContainsFunc(found, isWanted) {
			stop()
		}
	}
	found, err := plan.Run(ctx)
	i := slices.IndexFunc(found.Cases, func(c search.Case) bool { return isWanted(c.Bug) })
	if i < 0 {
		t.Fatalf("the search shows none of %s: %s %v", b.Shows, found.Answer(), err)
	}
	text, err := json.Marshal(found.Cases[i].Schedule)
	err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, append(text, '\n'), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestRunAsPlanned(t *testing.T) {
	plan, err := Options{Lock: "single-bare-del"}.plan()
	if err != nil {
		t.Fatal(err)
	}
	plan.Runner = simulated.Runner{Subject: plan.Subject, Bubble: func(f func()) { vtime.Bubble(t, f) }}
	root := stepping.Schedule{Situation: stepping.Contention}
	o, err := runAsPlanned(t.Context(), plan, root)
	if err != nil {
		t.Fatal(err)
	}
	moved := o.Next[0]
	moved.At = "GETDEL"
	for says, s := range map[string]stepping.Schedule{
		"<nil>":             root.With(o.Next[0]),
		"does not plan":     root.With(moved),
		"does not generate": {Situation: "caller-1", Calls: "idle; idle"},
	} {
		if _, err := runAsPlanned(t.Context(), plan, s); !strings.Contains(fmt.Sprint(err), says) {
			t.Errorf("%s: got %v, want %s", s.Describe(), err, says)
		}
	}
}
