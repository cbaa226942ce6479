package search

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
)

// bugs is a lock that shows these causes at the points of the situation "other". -1 is the situation itself,
// and every schedule below it.
func bugs(byPoint map[int]string) tree {
	return func(j Job, o *Outcome) {
		for point, name := range byPoint {
			if at(j, point) || point < 0 && j.Situation == "other" {
				o.Faults = append(o.Faults, showing(name)...)
			}
		}
	}
}

func TestCauses(t *testing.T) {
	three := map[int]string{1: "orphan", 2: "false-lease-in-extend", 3: "false-lease-in-hold", 4: "false-lease-in-hold"}
	for name, c := range map[string]struct {
		bugs   map[int]string
		accept []string
		code   int
		causes string
		says   string
	}{
		"one kind has two causes": {three, nil, 1, "false-lease-in-extend×1 false-lease-in-hold×2 orphan×1", "4 showed a bug"},
		"a new one comes first":   {three, []string{"false-lease-in-extend", "false-lease-in-hold"}, 1, "orphan×1 false-lease-in-extend×1 false-lease-in-hold×2", "still there: false-lease-in-extend, false"},
		"all are accepted":        {map[int]string{1: "orphan"}, []string{"orphan", "crash"}, 0, "orphan×1", "not seen in this search: crash."},
		"an accepted one hides nothing": {
			map[int]string{-1: "orphan", 5: "no-grant"}, []string{"orphan"}, 1, "no-grant×1 orphan×1", "all 16 with 1",
		},
		"a deviation does not rename it": {map[int]string{-1: "orphan", 5: "orphan-after-delay"}, []string{"orphan"}, 0, "orphan×1", "Found no new bug"},
	} {
		r, err := Search{Runner: bugs(c.bugs), Depth: 1, Accept: c.accept}.Run(t.Context())
		var causes []string
		for _, f := range r.Faults() {
			causes = append(causes, fmt.Sprint(f.Cause, "×", f.Count))
		}
		text := fmt.Sprint(r.Answer(), r.Notes())
		if err != nil || r.ExitCode() != c.code || strings.Join(causes, " ") != c.causes || !strings.Contains(text, c.says) {
			t.Errorf("%s: exit code %d, %q, %v: %s", name, r.ExitCode(), causes, err, text)
		}
	}
}

func TestDistantDeviation(t *testing.T) {
	for name, c := range map[string]struct {
		bugs map[int]string // ~ marks a distant cause
		want string
	}{
		"with its stem":      {map[int]string{1: "orphan", 2: "~orphan-after-error"}, "orphan"},
		"in the other order": {map[int]string{1: "~orphan-after-error", 2: "orphan"}, "orphan"},
		"there is no stem":   {map[int]string{1: "~orphan-after-error", 2: "wedge"}, "orphan-after-error wedge"},
		"it is also near":    {map[int]string{1: "orphan", 2: "orphan-after-error", 3: "~orphan-after-error"}, "orphan orphan-after-error"},
		"near, other order":  {map[int]string{1: "~orphan-after-error", 2: "orphan-after-error", 3: "orphan"}, "orphan orphan-after-error"},
	} {
		lock := tree(func(j Job, o *Outcome) {
			for point, marked := range c.bugs {
				if at(j, point) {
					o.Faults = showing(strings.TrimPrefix(marked, "~"))
					o.Faults[0].Distant = marked[0] == '~'
				}
			}
		})
		r, _ := Search{Runner: lock, Depth: 1}.Run(t.Context())
		var causes []string
		schedules := 0
		for _, f := range r.Faults() {
			causes, schedules = append(causes, f.Cause), schedules+f.Count
		}
		if got := strings.Join(slices.Sorted(slices.Values(causes)), " "); got != c.want || schedules != len(c.bugs) {
			t.Errorf("%s: %s in %d schedules", name, got, schedules)
		}
	}
}

// A used process can meet a bug in another way than a new one.
func TestNameOfNewProcessesCounts(t *testing.T) {
	lock := tree(func(j Job, o *Outcome) {
		if at(j, 2) || at(j, 5) {
			o.Faults = showing(map[bool]string{true: "orphan-after-error", false: "orphan-after-retry"}[j.Trace])
		}
	})
	r, _ := Search{Runner: lock, Depth: 1}.Run(t.Context())
	if f := r.Faults(); len(f) != 1 || f[0].Cause != "orphan-after-error" || f[0].Count != 2 || r.Levels[1].Unclear > 0 {
		t.Errorf("%+v: %s", f, r.Notes())
	}
}

func TestNotesCountGeneratedProgramsToo(t *testing.T) {
	r := Report{Levels: []results.Level{{Ran: 1}, {Ran: 7, Diverged: 1}}}
	r.Callers.Level = results.Level{Ran: 4, Diverged: 2, Unclear: 1}
	if got, want := r.Notes()[0], "In total, 12 test cases ran in 0.0 s. chaos injected no fault into 1 of them. Without a result: 3 diverged, 1 inconclusive."; got != want {
		t.Errorf("%q, expected %q", got, want)
	}
}

func TestOnly(t *testing.T) {
	for only, c := range map[string]struct {
		code int
		says string
	}{
		"other":             {1, "Ran 8 test cases with 1 fault"},
		"contention,switch": {0, "Found no bug in 8 test cases with 1 fault. Set-up: up to 0 workers, 0 real servers, --only contention,switch."},
		"lost-reply":        {2, "No selected test program has a selected fault"},
		"lost-repy":         {2, `--only "lost-repy" is no test program of this lock and no fault, did you mean lost-reply?`},
	} {
		r, err := Search{Runner: bugs(map[int]string{1: "orphan"}), Depth: 1, Only: strings.Split(only, ",")}.Run(t.Context())
		if text := fmt.Sprint(r.Answer(), r.Notes(), err); r.ExitCode() != c.code || !strings.Contains(text, c.says) {
			t.Errorf("%s: exit code %d: %s", only, r.ExitCode(), text)
		}
	}
}

func TestCompare(t *testing.T) {
	searched := func(plan Search, names ...string) *Report {
		byPoint := map[int]string{}
		for i, name := range names {
			byPoint[i] = name
		}
		plan.Runner, plan.Depth = bugs(byPoint), 1
		r, _ := plan.Run(t.Context())
		return r
	}
	cut := func(r *Report) *Report {
		r.Levels[1].NotRun++
		return r
	}
	with := func(settings stepping.Subject, names ...string) *Report {
		r := searched(Search{}, names...)
		r.Subject = settings
		return r
	}
	withoutCauses := searched(Search{}, "orphan-in-release")
	withoutCauses.Cases[len(withoutCauses.Cases)-1].Cause = ""
	for name, c := range map[string]struct {
		a, b       *Report
		code       int
		came, went []string
	}{
		"fixed":             {searched(Search{}, "orphan", "no-grant"), searched(Search{}, "orphan"), 0, nil, []string{"no-grant"}},
		"newly broken":      {searched(Search{}), searched(Search{}, "orphan"), 1, []string{"orphan"}, nil},
		"the same kind":     {searched(Search{}, "orphan-in-release"), searched(Search{}, "orphan-in-acquire"), 1, []string{"orphan-in-acquire"}, []string{"orphan-in-release"}},
		"second is cut":     {searched(Search{}, "orphan"), cut(searched(Search{})), 2, nil, []string{"orphan"}},
		"cut, but new":      {searched(Search{}), cut(searched(Search{}, "orphan")), 1, []string{"orphan"}, nil},
		"first is cut":      {cut(searched(Search{})), searched(Search{}, "orphan"), 2, []string{"orphan"}, nil},
		"second tried less": {searched(Search{}, "orphan"), searched(Search{Only: []string{"contention"}}, "orphan"), 2, nil, []string{"orphan"}},
		"another lease":     {with(stepping.Subject{TTL: 1}, "orphan"), with(stepping.Subject{TTL: 2}), 2, nil, []string{"orphan"}},
		"other nodes":       {with(stepping.Subject{Nodes: 3}), with(stepping.Subject{Nodes: 4}, "wedge"), 2, []string{"wedge"}, nil},
		"no replica":        {with(stepping.Subject{Replica: true}, "orphan"), with(stepping.Subject{}), 2, nil, []string{"orphan"}},
		"an old release":    {withoutCauses, searched(Search{}, "orphan-in-release"), 0, nil, nil},
	} {
		x := Compare(c.a, c.b)
		named := func(cause results.Cause, name string) bool { return cause.Name == name }
		if x.ExitCode() != c.code || !slices.EqualFunc(x.Came, c.came, named) || !slices.EqualFunc(x.Went, c.went, named) {
			t.Errorf("%s: exit code %d: %+v", name, x.ExitCode(), x)
		}
	}
}
