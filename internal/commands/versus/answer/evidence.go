package answer

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/checker/timeline"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
)

// evidence has the runs that the page contains, so that it needs no other file.
type evidence struct {
	table *result.Table
	dir   string
	runs  []shownRun
}

type shownRun struct {
	ID, Title, Folder string
	Stories           []string
	Timeline          string
	Moments           []timeline.Moment
}

// shownPages returns the runs that prove a failure, the answer of a guard, or the example.
func shownPages(t *result.Table) (all []string) {
	for c := range t.Cells() {
		if c.Answer != result.OneHolder {
			all = append(all, c.Page)
		}
	}
	for _, line := range dataGrid(t).Lines {
		for _, e := range line.Entries {
			all = append(all, e.Page)
		}
	}
	if c, g := exampleCell(t); c != nil {
		all = append(all, c.Data[t.Guards[0].Name].Page, c.Data[g.Name].Page)
	}
	return all
}

func newEvidence(t *result.Table, dir string) *evidence {
	e := &evidence{table: t, dir: dir}
	shown := shownPages(t)
	for c := range t.Cells() {
		title := cellName(c)
		if slices.Contains(shown, c.Page) {
			e.add(c.Page, title)
		}
		if c.Mended() {
			e.add(c.Remedy.Page, title+", with: "+strings.Join(c.Remedy.Lines, "; "))
		}
		for _, g := range t.GuardsByStrength() {
			if page := c.Data[g.Name].Page; slices.Contains(shown, page) {
				e.add(page, title+", with "+guardName(t, g))
			}
		}
	}
	return e
}

// open returns nil for a run that is not in the folder of the comparison. The page then has no link to it.
func (e *evidence) open(page string) *results.Saved {
	if e.dir == "" || !filepath.IsLocal(runOf(page)) {
		return nil
	}
	saved, err := results.OpenRun(filepath.Join(e.dir, runOf(page)))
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
	id := fmt.Sprintf("run-%d", len(e.runs)+1)
	stories := sentences(run.Held() + run.Story)
	if i := slices.IndexFunc(run.Rest, func(f checker.Finding) bool { return f.ID == checker.RefusedHolder }); i >= 0 {
		stories = append(stories, "Also, "+run.Rest[i].Words)
	}
	e.runs = append(e.runs, shownRun{
		ID: id, Title: title, Folder: runOf(page), Stories: stories,
		Timeline: drawing.Timeline(picture, id), Moments: picture.Moments,
	})
}

// runBlocks has each run, folded.
func (e *evidence) runBlocks() (all blocks) {
	const key = "w1, w2, … are clients: in a full bar, a client thinks that it has the lock, and a light bar is its lease. n1, n2, … are servers, with the rest of each lease. " +
		"A dot is a write, and a cross a refusal. The run is saved as "
	for _, run := range e.runs {
		moments := each(run.Moments, func(m timeline.Moment) string { return fmt.Sprintf("%d: at %s, %s", m.N, drawing.Time(m.T), m.Words) })
		all = append(all, document.Details{ID: run.ID, Summary: run.Title, IsFolded: true, Blocks: blocks{
			document.Paragraph{Text: strings.Join(each(run.Stories, func(story string) string { return story + "." }), " ")},
			document.Figure{Pictures: []document.Picture{{SVG: run.Timeline}}, Caption: key + run.Folder + ".", IsWide: true},
			list("", moments...),
		}})
	}
	return all
}

// link returns the ID of a run within the page, or "".
func (e *evidence) link(page string) string {
	for _, run := range e.runs {
		if run.Folder == runOf(page) {
			return run.ID
		}
	}
	return ""
}
