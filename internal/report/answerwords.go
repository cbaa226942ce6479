package report

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"lockchaos/checker"
	"lockchaos/workloads/workload"
)

// Verdict says in a few words how many locks broke. For a single lock of a user, it compares that
// lock with a correct one.
func Verdict(all []*Answer) string {
	all = firstScreen(all)
	broke, untested := 0, 0
	for _, a := range all {
		switch a.Tone() {
		case string(checker.Violated):
			broke++
		case "":
			untested++
		}
	}
	what := fmt.Sprintf("%d of %d locks broke", broke, len(all))
	switch {
	case len(all) == 1 && all[0].NoFault != "":
		return all[0].System + ": " + all[0].noFault()
	case len(all) == 1 && all[0].Compared != "":
		compared := all[0].Compared
		if i := strings.IndexAny(compared, ":;"); i >= 0 {
			compared = compared[:i] + all[0].on()
		}
		return all[0].System + ": " + compared
	case untested == len(all):
		return "No lock was tested under faults"
	case len(all) == 1:
		what = all[0].broke()
	case untested > 0:
		what += fmt.Sprintf(", %d not tested", untested)
	case broke == 0:
		what = fmt.Sprintf("none of %d locks broke", len(all))
	case broke == len(all):
		what = fmt.Sprintf("all %d locks broke", len(all))
	}
	guard := all[0].Guard
	switch {
	case slices.ContainsFunc(all, func(a *Answer) bool { return a.Guard != guard }):
		return capital(what)
	case guard == workload.None:
		return "Alone, " + what
	}
	return "With the guard " + guard + ", " + what
}

// broke says in how many tests the lock broke.
func (a *Answer) broke() string {
	tried := a.Tried[a.Guard]
	switch {
	case a.Tone() != string(checker.Violated):
		return "the lock " + a.System + " did not break"
	case tried == nil || tried.Of < 2: // nil if the machine disturbed every try
		return "the lock " + a.System + " broke"
	}
	return fmt.Sprintf("the lock %s broke in %d of %d tests", a.System, tried.Broken, tried.Of)
}

// Tone returns the CSS class of the lock in a page, or "" without a result. RunSummary.Tone uses
// the same classes.
func (a *Answer) Tone() string {
	switch {
	case len(a.Broken) > 0:
		return string(checker.Violated)
	case len(a.Costs) > 0:
		return costly
	case len(a.Withstood) > 0:
		return string(checker.Safe)
	}
	return ""
}

// BrokenBy names the causes that broke the lock, in at most width characters.
func (a *Answer) BrokenBy(width int) string {
	if words := a.noFault(); words != "" { // a fault is not the cause then
		if utf8.RuneCountInString(words) > width {
			words = "two workers get it without a fault"
		}
		return words
	}
	with := ""
	switch {
	case len(a.Own) > 0:
		return fitWords(a.Own, width)
	case a.Guard != workload.None:
		with = "with " + a.Guard + ": "
	case a.Compared != "" && !a.Worse && len(a.Broken) > 0:
		with = "like every lock: "
	}
	width -= len(with)
	for _, harms := range [][]Harm{a.Broken, a.Costs} {
		var causes, cases []string
		for _, h := range harms {
			causes, cases = append(causes, h.Causes...), append(cases, h.Cases...)
		}
		sortCauses(causes)
		if all := slices.Compact(append(causes, cases...)); len(all) > 0 && a.unlike {
			return with + examples(all, width)
		} else if len(all) > 0 {
			return with + fitWords(all, width)
		}
	}
	if len(a.Withstood) > 0 {
		nothing := "nothing in " + count(a.safeRuns, "run") + " with "
		return with + nothing + fitWords(a.Withstood, width-len(nothing))
	}
	if len(a.Tried) > 0 {
		return "not tested under faults"
	}
	return "inconclusive"
}

// examples lists the first causes that fit into a line. It does not count the others, because their
// number shows only how many tests the lock got.
func examples(causes []string, width int) string {
	const more = ", …"
	s := causes[0]
	for _, cause := range causes[1:] {
		if utf8.RuneCountInString(s+", "+cause+more) > width {
			return s + more
		}
		s += ", " + cause
	}
	return s
}

// SafeWith names the guards that protected the data, in at most width characters. It returns "" if
// there are none.
func (a *Answer) SafeWith(width int) string {
	if len(a.Helped) == 0 {
		return ""
	}
	return fitWords(a.Helped, width)
}

// Words returns the answer in sentences: a description of the lock, its comparison with a correct
// lock, and the causes that broke the tested lock.
func (a *Answer) Words() string {
	s := a.words(2)
	for _, before := range []string{a.Basis, a.Compared, a.About} {
		if before != "" {
			s = before + ". " + capital(s)
		}
	}
	return s + "."
}

// words returns the answer as a sentence, with at most the given number of causes of each kind.
func (a *Answer) words(most int) string {
	var parts []string
	if a.NoFault != "" {
		parts = append(parts, "broken: "+a.noFault())
	} else {
		for i, h := range a.Broken {
			parts = append(parts, h.words(most))
			if i == 0 {
				parts[0] = "broken: " + parts[0]
			}
		}
		for _, h := range a.Costs {
			parts = append(parts, "no damage, but "+h.words(most))
		}
	}
	if len(a.Helped) > 0 {
		parts = append(parts, "safe with "+upTo(a.Helped, most))
	} else if len(a.Failed) > 0 {
		parts = append(parts, "not safe with "+upTo(a.Failed, most))
	}
	if len(a.Withstood) > 0 {
		parts = append(parts, "no damage seen in "+count(a.safeRuns, "run")+" with "+upTo(a.Withstood, most))
	}
	switch {
	case len(a.Tried) == 0:
		return "inconclusive"
	case len(parts) == 0:
		return "not tested under faults"
	}
	return strings.Join(parts, "; ")
}

// upTo lists at most the given number of words, and counts the omitted ones.
func upTo(words []string, most int) string {
	if n := len(words) - most; n > 1 {
		words = append(words[:most:most], fmt.Sprintf("%d more", n))
	}
	return strings.Join(words, ", ")
}
