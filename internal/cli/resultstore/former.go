package resultstore

import (
	"cmp"
	"maps"
	"slices"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lazy"
)

// Releases up to 0.10.0 named an adapter after its values. This file lets such a result stay the baseline of a new one.

var wordOfName = lazy.Compile(`[a-z0-9][a-z0-9-]*`)

// renameLocks gives the locks of a hammer or a comparison today's names.
func renameLocks(r *results.Result) {
	names := newNames(r)
	if len(names) == 0 {
		return
	}
	rename := func(text *string, most int) {
		*text = wordOfName.ReplaceAllStringFunc(*text, func(word string) string {
			if most--; most >= 0 && names[word] != "" {
				return names[word]
			}
			return word
		})
	}
	const first, all = 1, 1 << 30
	for _, text := range []*string{&r.Subject, &r.Answer, &r.Decision} {
		rename(text, all)
	}
	for i := range r.Locks {
		rename(&r.Locks[i], first)
	}
	for i := range r.Checks {
		rename(&r.Checks[i].Name, first)
		rename(&r.Checks[i].Lock, first)
		rename(&r.Checks[i].Tested, first)
	}
	for i := range r.Rates {
		rename(&r.Rates[i].Name, first)
		rename(&r.Rates[i].Lock, first)
	}
	for i := range r.Outages {
		rename(&r.Outages[i].Name, first)
		rename(&r.Outages[i].Lock, first)
	}
	for i := range r.Cells {
		rename(&r.Cells[i].Name, all)
		rename(&r.Cells[i].Lock, first)
	}
	for i := range r.Table {
		rename(&r.Table[i].Lock, first)
		rename(&r.Table[i].Name, first)
	}
}

// newNames maps the former names of the locks in a call to today's. It returns nil if the result has today's.
func newNames(r *results.Result) map[string]string {
	if r.Kind != results.KindHammer && r.Kind != results.KindVersus {
		return nil
	}
	names, saved := namesOf(lockspec.InCall(r.Call)), wordOfName.FindAllString(r.Subject, -1)
	for former := range names {
		if !slices.Contains(saved, former) {
			return nil
		}
	}
	return names
}

// FormerNames maps the names that an earlier release would have given the adapters in a part of a result to today's.
func FormerNames(whole, part *results.Result) map[string]string {
	texts := lockspec.InCall(part.Call)
	switch part.Kind {
	case results.KindExplore: // the searches of a suite share their numbers
		for _, p := range slices.Backward(whole.Leaves()[:slices.Index(whole.Leaves(), part)]) {
			if p.Kind == part.Kind {
				texts = append(lockspec.InCall(p.Call), texts...)
			}
		}
	case results.KindRun:
		var sum results.Summary
		_ = results.Load(part.Dir, results.SummaryFile, &sum) // without runs, it has no names
		for _, a := range sum.Runs {
			if a != nil && a.Lock != "" && !slices.Contains(texts, a.Lock) {
				texts = append(texts, a.Lock)
			}
		}
	}
	names := namesOf(texts)
	today := slices.Collect(maps.Values(names))
	maps.DeleteFunc(names, func(former, _ string) bool { return slices.Contains(today, former) }) // as with the value 2
	return names
}

// namesOf maps the former names of some locks to today's, if they differ.
func namesOf(texts []string) map[string]string {
	names := map[string]string{}
	var former, today []string // with their settings, because only equal columns get a number
	for _, text := range texts {
		spec, _ := lockspec.Parse(text) // a damaged text names no adapter
		if !spec.IsCommand() {
			continue
		}
		l := scenario.Lock{System: locks.External, Command: spec.Command}
		variant := " " + cmp.Or(spec.Nodes(), "1") + spec.OwnSettings().String()
		was := scenario.Numbered(l.FormerName(), func(name string) bool { return slices.Contains(former, name+variant) })
		is := scenario.Numbered(l.Name(), func(name string) bool { return slices.Contains(today, name+variant) })
		former, today = append(former, was+variant), append(today, is+variant)
		if was != is {
			names[was] = is
		}
	}
	return names
}
