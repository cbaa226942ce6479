package table

import (
	"slices"

	"lockchaos/checker"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// Guard is one way to protect the data.
type Guard struct {
	Name  string `json:"name"` // as in a scenario
	Words string `json:"words"`
	About string `json:"about"`
	// Tokens is set if the guard needs fencing tokens.
	Tokens bool `json:"needs_tokens,omitempty"`
}

const (
	textbookWords = "a fence on writes only"
	// releasedTextbookWords names the same guard in the files of earlier releases.
	releasedTextbookWords = "the textbook fence on writes"
)

// guardsOf returns those guards that the workload has. The lock alone is the first.
func guardsOf(w workload.Workload) []Guard {
	var all []Guard
	add := func(words, about string, is func(workload.Form) bool) {
		i := slices.IndexFunc(w.Forms, is)
		if i < 0 {
			return
		}
		f := w.Forms[i]
		if words == "" {
			words, about = "the "+f.Name+" check", f.About
		}
		all = append(all, Guard{f.Name, words, about, f.Relies == workload.Tokens})
	}
	add("the lock alone", "the resource accepts every write", func(f workload.Form) bool { return f.Name == workload.None })
	add("a fence on reads and writes",
		"each grant has a rising number, its token. The resource refuses a read or write with a lower token than it has seen, or with the same token from another holder",
		func(f workload.Form) bool { return f.Fence == workload.Fence{Equal: workload.EqualOwn, Reads: true} })
	add("", "", func(f workload.Form) bool { return f.Relies == workload.Itself })
	add(textbookWords,
		"each grant has a rising number, its token. The resource refuses a write with a lower token than an earlier write. An old holder can still write after the next one has read",
		func(f workload.Form) bool { return f.Fence == workload.Fence{Equal: workload.EqualAll} })
	return all
}

// guardsByStrength returns the guards with the textbook fence after the lock alone. In the JSON it is the
// last, so that the other guards keep their positions.
func (t *Table) guardsByStrength() []Guard {
	n := len(t.Guards) - 1
	last := t.Guards[n]
	if n == 0 || last.Words != textbookWords && last.Words != releasedTextbookWords {
		return t.Guards
	}
	last.Words = textbookWords
	return slices.Concat(t.Guards[:1], []Guard{last}, t.Guards[1:n])
}

// nounOf names a guard as its workload does, such as "a unique key for the order".
func (t *Table) nounOf(g Guard) string {
	w, _ := workloads.Find(t.Settings.Workload) // an unknown workload has no forms
	for _, f := range w.Forms {
		if f.Name == g.Name && f.Noun != "" {
			return f.Noun
		}
	}
	return g.Words
}

func refusesHolder(f checker.Finding) bool { return f.ID == checker.RefusedHolder }
