package hammer

import (
	"cmp"
	"encoding/json"
	"slices"

	"lockchaos/hammer/internal/plan"
	"lockchaos/hammer/internal/tally"
	"lockchaos/history"
	"lockchaos/results"
)

// releasedAbout marks the runs of 35e96a05 and 9c4753b8, which have no key made_by.
const releasedAbout = "workers hammer the resource under one plan of faults"

// Made reports whether a saved run is a round of a hammer.
func Made(m *results.Manifest) bool {
	var options struct {
		MadeBy results.Kind `json:"made_by"`
		About  string
	}
	return json.Unmarshal(m.Options, &options) == nil && (options.MadeBy == results.KindHammer || options.About == releasedAbout)
}

// Incidents returns one incident of each kind in a round of a hammer. The mistakes of the client come first, then
// the failures of servers, and last those of a late holder, which breaks each lock.
func Incidents(h *history.History) ([]results.Incident, error) {
	counts, err := countOf(h)
	if err != nil {
		return nil, err
	}
	return incidentsOf(counts), nil
}

// Lacks says why a round cannot show whether a kind of incident is gone, or returns "".
func Lacks(h *history.History, kind string) (string, error) {
	counts, err := countOf(h)
	if err != nil {
		return "", err
	}
	if p := cmp.Or(counts.Error, counts.Gap, counts.Stuck); p != nil {
		return p.Words, nil
	}
	if k := plan.Find(kind); k != nil && counts.Faults[kind] == 0 {
		return "no " + k.Noun + " took effect", nil
	}
	tries := tally.Cell(counts.Trials).Where(func(t tally.Trial) bool { return t.Kind == kind && t.SeeksTwoHolders() })
	if len(tries) > 0 && tries.With(tally.Untested).N() == tries.N() {
		return tries.Explain(), nil
	}
	return "", nil
}

func countOf(h *history.History) (*tally.Counts, error) { return tally.Count(tally.Run{History: h}) }

func incidentsOf(counts *tally.Counts) (all []results.Incident) {
	for _, m := range counts.Mistakes {
		all = append(all, results.Incident{Kind: m.Name, Story: m.Words + ".", From: m.From, To: m.To})
	}
	if s := counts.Stranded; s != nil {
		all = append(all, results.Incident{Kind: NeverBack, Story: s.Words + ".", From: s.From, To: s.To})
	}
	kinds := plan.Kinds()
	slices.Reverse(kinds)
	kinds = append(kinds, tally.Unseen, tally.FalseClaim, tally.Overrun, tally.Stall)
	if counts.Random != nil {
		kinds = tally.Causes()
	}
	for _, k := range kinds {
		if x := counts.Example(k.Name); x != nil {
			all = append(all, results.Incident{Kind: k.Name, Story: x.Story, From: x.At, To: x.Until})
		}
	}
	return all
}
