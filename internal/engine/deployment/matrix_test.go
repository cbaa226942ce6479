package deployment_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/testkit/testtier"
)

// This file has the rules that each snippet must keep beside the stock client. docs/internals/measurements.md has the method.

// Promise: under no fault does a snippet add a bug or a stuck lock, or a violation without a new master.
func TestNoSnippetDoesHarm(t *testing.T) {
	testtier.In(t, testtier.Snippets)
	l := newLab(t)
	for _, versions := range bySnippet(subjects(t)) {
		first := versions[0]
		t.Run(first.template+"-"+first.cures[0].Against, func(t *testing.T) {
			t.Parallel()
			var mu sync.Mutex
			var longest time.Duration
			pending := len(versions) * len(parts)
			for _, s := range versions {
				for _, p := range parts {
					t.Run(p.name+"-"+s.version+strings.TrimPrefix(s.name(), s.template), func(t *testing.T) {
						t.Parallel()
						took, isWhole := compare(t, l, p, s)
						mu.Lock()
						defer mu.Unlock()
						if longest = max(longest, took); isWhole || p.name != "stalls" {
							pending--
						}
					})
				}
			}
			t.Cleanup(func() {
				stated := first.cures[0].LongestCall()
				t.Logf("%s: the longest call took %.1f s", t.Name(), longest.Seconds())
				if wrong := misstates(stated, longest, pending == 0); wrong != "" {
					t.Errorf("the snippet states %s for its longest call, but %s", stated, wrong)
				}
			})
		})
	}
}

// bySnippet groups the versions and locks of each snippet.
func bySnippet(all []*subject) (groups [][]*subject) {
	for _, s := range all {
		if n := len(groups) - 1; n >= 0 && groups[n][0].of == s.of && groups[n][0].snippet == s.snippet {
			groups[n] = append(groups[n], s)
		} else {
			groups = append(groups, []*subject{s})
		}
	}
	return groups
}

// mostControls is the number of runs in which the stock client may show a harm that takes luck. One shows that the
// snippet has not added it.
const mostControls = 3

// compare has a subtest for each fault, and skips an untested one. It returns the longest call of the snippet.
// The stock client gets each fault under which anything went wrong, because only there can it change the result.
func compare(t *testing.T, l *lab, p *part, s *subject) (longest time.Duration, isWhole bool) {
	ours, err := l.observe(p, s.client, s.layout, nil, 0)
	must(t, err)
	advice, stock := s.cures[0].Advice, &observed{cells: map[string]*cell{}, suspected: map[string]bool{}}
	for run := range mostControls {
		harmful := slices.DeleteFunc(ours.labels(), func(label string) bool {
			return addedHarms(advice, ours.cells[label], stock.cell(label), stock.suspected) == nil
		})
		if len(harmful) == 0 {
			break
		}
		control, err := l.observe(p, s.stock(), s.layout, harmful, run)
		must(t, err)
		maps.Copy(stock.suspected, control.suspected)
		for _, label := range harmful {
			if c := control.cell(label); c.isTested || !stock.cell(label).isTested {
				stock.cells[label] = c
			}
		}
	}
	isWhole = true
	for _, label := range ours.labels() {
		c := ours.cells[label]
		longest, isWhole = max(longest, c.longestCall), isWhole && c.isTested
		t.Run(label, func(t *testing.T) {
			if !c.isTested {
				testtier.BeyondMachine(t, "untested: "+c.whyUntested)
			}
			control := stock.cell(label)
			harms := addedHarms(advice, c, control, stock.suspected)
			if harms != nil && !control.isTested {
				testtier.BeyondMachine(t, fmt.Sprintf("untested with the stock client (%s), so this may be no added harm: %s", control.whyUntested, harms))
			}
			for _, harm := range harms {
				t.Error(harm)
			}
		})
	}
	if !slices.ContainsFunc(ours.labels(), func(label string) bool { return ours.cells[label].isTested }) {
		testtier.BeyondMachine(t, "no fault was tested")
	}
	return longest, isWhole
}

// addedHarms returns what went wrong only with the snippet, unless a rule allows it and the advice admits it.
func addedHarms(a deployment.Advice, c, stock *cell, bugsOfStock map[string]bool) (all []string) {
	add := func(harm, evidence string, isExcused bool) {
		if evidence != "" && !isExcused {
			all = append(all, harm+": "+evidence)
		}
	}
	says := func(sentence string) bool { return strings.Contains(strings.Join(a.Caveats, " "), sentence) }
	add("an added violation without a new master", c.violation, stock.violation != "")
	add("an added violation that the advice does not admit", c.onNewMaster, stock.onNewMaster != "" || says(deployment.SecondHolder))
	add("an added stuck lock", c.stuck, stock.stuck != "")
	add("an added leftover key that the advice does not admit", c.leftover, stock.leftover != "" || slices.ContainsFunc(deployment.OnLeftoverKey, says))
	add("an added leftover key that outlives a lease", c.longLeftover, stock.longLeftover != "")
	for name, evidence := range c.bugs {
		add("the added bug "+name, evidence, bugsOfStock[name])
	}
	return all
}

// misstates returns "" if a stated figure covers the longest call. After all stalls, it must not be far above it either.
func misstates(stated, longest time.Duration, isWhole bool) string {
	switch {
	case longest > stated && stated != deployment.WholeOutage:
		return fmt.Sprintf("one took %s", longest)
	case isWhole && (longest < stated/2 || stated == deployment.WholeOutage && longest < stated-time.Second):
		return fmt.Sprintf("none took more than %s", longest)
	}
	return ""
}

func TestTheRulesOfTheMatrix(t *testing.T) {
	admits := deployment.Advice{Caveats: []string{deployment.AfterTimeout, deployment.SecondHolder}}
	for name, c := range map[string]struct {
		ours, stock     cell
		isAllowedIfSaid bool
	}{
		"two holders on one server": {cell{violation: "x"}, cell{violation: "y"}, false},
		"a new master":              {cell{onNewMaster: "x"}, cell{onNewMaster: "y"}, true},
		"stuck":                     {cell{stuck: "x"}, cell{stuck: "y"}, false},
		"a leftover key":            {cell{leftover: "x"}, cell{leftover: "y"}, true},
		"a long leftover key":       {cell{longLeftover: "x"}, cell{longLeftover: "y"}, false},
		"a bug":                     {cell{bugs: map[string]string{"bug": "x"}}, cell{}, false},
	} {
		unsaid, said := addedHarms(deployment.Advice{}, &c.ours, &cell{}, nil), addedHarms(admits, &c.ours, &cell{}, nil)
		shared := addedHarms(deployment.Advice{}, &c.ours, &c.stock, map[string]bool{"bug": true})
		if len(unsaid) != 1 || (said == nil) != c.isAllowedIfSaid || shared != nil {
			t.Errorf("%s: %q, with the caveats %q, and if the stock client has it too %q", name, unsaid, said, shared)
		}
	}
	for _, c := range []struct {
		stated, longest  time.Duration
		isWhole, isWrong bool
	}{
		{6, 5, true, false}, {1, 36, false, true}, {30, 5, true, true}, {30, 5, false, false}, {40, 60, true, false}, {40, 25, true, true},
	} {
		if wrong := misstates(c.stated*time.Second, c.longest*time.Second, c.isWhole); (wrong != "") != c.isWrong {
			t.Errorf("%+v: %q", c, wrong)
		}
	}
}

// Promise: no snippet can be printed without its place in the matrix.
func TestEachSnippetIsInTheMatrix(t *testing.T) {
	for _, s := range subjects(t) {
		files, err := s.ownFiles([]snippet{s.snippet})
		must(t, err)
		adapter := strings.Fields(string(files[sources[s.ecosystem].main]))
		if !strings.Contains(strings.Join(adapter, " "), strings.Join(strings.Fields(s.Code), " ")) {
			t.Errorf("%s, %s: the adapter does not run the snippet as it is printed", s.of, s.Name)
		}
		for _, cure := range s.cures {
			if n := cure.LongestCall(); n <= 0 || n > deployment.WholeOutage || n != s.cures[0].LongestCall() {
				t.Errorf("%s, %s: expected the longest call that make snippets-test measures, not %s", s.of, cure.Against, n)
			}
		}
		_, err = stallsOf(s.client)
		must(t, err)
	}
}
