package table

import (
	"fmt"
	"html/template"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/checker/timeline"
	"lockchaos/report"
	"lockchaos/report/drawing"
	"lockchaos/results"
)

// evidence has the runs that the page contains, so that it needs no other file.
type evidence struct {
	table *Table
	Runs  []shownRun
	// proofs has the runs behind the lines to change.
	proofs []Entry
}

type shownRun struct {
	ID, Title, Folder string
	Stories           []string
	Timeline          template.HTML
	Moments           []timeline.Moment
}

// shownPages returns the runs that prove a failure, the answer of a guard, or the example.
func (t *Table) shownPages() (all []string) {
	for c := range t.cells() {
		if c.Answer != OneHolder {
			all = append(all, c.Page)
		}
	}
	for _, line := range t.dataGrid().Lines {
		for _, e := range line.Entries {
			all = append(all, e.Page)
		}
	}
	if c, g := t.exampleCell(); c != nil {
		all = append(all, c.Data[t.Guards[0].Name].Page, c.Data[g.Name].Page)
	}
	return all
}

func (t *Table) evidence() *evidence {
	e := &evidence{table: t}
	shown := t.shownPages()
	for c := range t.cells() {
		title := c.lock.Label() + ", " + c.row.Title
		if slices.Contains(shown, c.Page) {
			e.add(c.Page, title)
		}
		if r := c.Remedy; r != nil && r.Answer == OneHolder {
			proof := Entry{Text: title + ", with " + strings.Join(r.Lines, " + "), Page: r.Page}
			e.add(proof.Page, proof.Text)
			e.proofs = append(e.proofs, proof)
		}
		for _, g := range t.guardsByStrength() {
			if page := c.Data[g.Name].Page; slices.Contains(shown, page) {
				e.add(page, title+", with "+g.Words)
			}
		}
	}
	return e
}

// open returns nil for a run that is not in the folder of the comparison. The page then has no link to it.
func (e *evidence) open(page string) *results.Saved {
	if e.table.Dir == "" || !filepath.IsLocal(runOf(page)) {
		return nil
	}
	saved, err := results.OpenRun(filepath.Join(e.table.Dir, runOf(page)))
	if err != nil || saved.Verdict == nil {
		return nil
	}
	return saved
}

func (e *evidence) add(page, title string) {
	if e.link(page) != "" {
		return
	}
	saved := e.open(page)
	if saved == nil {
		return
	}
	run := report.NewRunSummary(saved)
	picture := run.Picture()
	if picture == nil || len(picture.Hosts) == 0 {
		return
	}
	id := fmt.Sprintf("run-%d", len(e.Runs)+1)
	stories := sentences(run.Held() + run.Story)
	if i := slices.IndexFunc(run.Rest, refusesHolder); i >= 0 {
		stories = append(stories, "Also, "+run.Rest[i].Words)
	}
	e.Runs = append(e.Runs, shownRun{
		ID: id, Title: title, Folder: runOf(page), Stories: stories,
		Timeline: template.HTML(drawing.Timeline(picture, id)), Moments: picture.Moments,
	})
}

// link returns the link to a run within the page, or "".
func (e *evidence) link(page string) string {
	for _, run := range e.Runs {
		if run.Folder == runOf(page) {
			return "#" + run.ID
		}
	}
	return ""
}
