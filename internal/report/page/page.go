// Package page renders a report as one self-contained HTML page without scripts or external
// files.
package page

import (
	"embed"
	"fmt"
	"html/template"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"lockchaos/checker"
	"lockchaos/checker/timeline"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
	"lockchaos/internal/report/sequence"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/redact"
)

//go:embed page.tmpl search.tmpl batch.tmpl overview.tmpl page.css
var files embed.FS

var tmpl = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("page.tmpl").Funcs(template.FuncMap{
		"plain": plain, "time": drawing.Time, "css": func() template.CSS { return template.CSS(CSS()) }, "word": word,
		"program": program.Name, "problems": report.Problems, "short": short, "sentence": sentence,
		"verdict": report.Verdict, "unranked": report.NoRanking, "said": said, "fault": fault, "trial": trial, "world": report.WorldWords,
		"status": report.StatusWord, "answer": report.AnswerWords, "tone": Tone, "join": func(list []string) string { return strings.Join(list, ", ") },
		"sequence": func(steps []sequence.Step) template.HTML { return template.HTML(drawing.Sequence(steps)) },
	}).ParseFS(files, "page.tmpl", "search.tmpl", "batch.tmpl", "overview.tmpl"))
})

// File is the name of the page in a directory of results.
const File = "report.html"

// maxWords is the maximum length of an external text, in characters.
const maxWords = 1000

// Write renders d. base is the directory in which the page is saved, or "" if the page is not saved.
// Links to the files of runs are relative to base.
func Write(w io.Writer, d *report.Digest, base string) error {
	v := &view{Digest: d, Base: base}
	if d.Search() != nil {
		v.Single = true
		return tmpl().ExecuteTemplate(w, "search.tmpl", v)
	}
	if len(d.Runs) == 1 {
		v.Single = true
		return tmpl().Execute(w, v)
	}
	for _, g := range d.Groups() {
		x := &groupView{Group: g, Listed: g.Cells[:min(len(g.Cells), maxListed)]}
		v.Groups = append(v.Groups, x)
		v.detailed = append(v.detailed, x.Listed...)
	}
	return tmpl().ExecuteTemplate(w, "batch.tmpl", v)
}

type view struct {
	*report.Digest
	Base     string
	Single   bool
	Groups   []*groupView
	detailed []*report.Cell // the cells whose details are on this page
}

// maxListed is the maximum number of cells with details in a group.
const maxListed = 100

type groupView struct {
	*report.Group
	Listed []*report.Cell
}

// Href returns the link of a cell, or "" if there is nothing to link to. For a single trial it prefers
// the page of the run. For several trials it prefers the details on this page.
func (v *view) Href(c *report.Cell) string {
	run := v.Page(c.Shown)
	if (run == "" || len(c.Runs) > 1) && slices.Contains(v.detailed, c) {
		return "#" + c.ID
	}
	return run
}

// Page returns the link to the page of a run, or "" if there is none.
func (v *view) Page(t *report.RunSummary) string { return v.link(t, File) }

// Control returns the link to the run of a scenario without its faults, or "" if there is none.
func (v *view) Control(q *report.Question) string {
	for _, t := range v.Runs {
		if t.Control && t.Scenario == q.Scenario && t.Mark == q.Control {
			return v.Page(t)
		}
	}
	return ""
}

// Doubtful reports whether any run is unexpected or untrusted.
func (v *view) Doubtful() bool {
	return slices.ContainsFunc(v.Runs, func(t *report.RunSummary) bool { return !t.AsExpected || t.Doubted() })
}

// Worlds describes where the runs took place.
func (v *view) Worlds() []string {
	var all []string
	for _, t := range v.Runs {
		if words := report.WorldWords(t); !slices.Contains(all, words) {
			all = append(all, words)
		}
	}
	return all
}

// Scope returns the number of runs and where they took place.
func (v *view) Scope() string {
	worlds := v.Worlds()
	for i, words := range worlds {
		worlds[i], _, _ = strings.Cut(words, ":")
	}
	n, runs := len(v.Counted()), "runs"
	if n == 1 {
		runs = "run"
	}
	return fmt.Sprintf("%d %s %s", n, runs, strings.Join(worlds, " and "))
}

// Legend explains the colours and signs in the matrix.
func (v *view) Legend() []linked {
	var all []linked
	add := func(words, mark string) {
		if l := (linked{Name: words, Mark: mark}); !slices.Contains(all, l) {
			all = append(all, l)
		}
	}
	for _, q := range v.Questions {
		for _, c := range q.Cells {
			add(said(c.Shown.Tone()), c.Shown.Tone())
		}
	}
	for _, q := range v.Questions {
		for _, c := range q.Cells {
			if c.Rate.Of > 1 {
				add("2/5: broken in 2 of 5 trials", "")
			}
			if c.Unexpected {
				add("!: not as expected", "")
			}
			if strings.HasSuffix(c.Label(), "?") {
				add("?: not to be trusted", "")
			}
		}
	}
	return all
}

// Trials returns links to the pages of the first trials of a cell.
func (v *view) Trials(c *report.Cell) []linked {
	var all []linked
	for _, t := range c.Runs[:min(len(c.Runs), maxTrials)] {
		all = append(all, linked{trial(t.Key), t.Tone(), v.Page(t)})
	}
	return all
}

// maxTrials is the maximum number of trials with a link.
const maxTrials = 20

type linked struct {
	Name, Mark, Link string
}

type runView struct {
	*report.RunSummary
	Story    []piece
	Timeline template.HTML
	Latency  template.HTML
	Moments  []timeline.Moment
	Margin   string
	// Porcupine says what Porcupine has found, and PorcupineLink leads to its picture.
	Porcupine, PorcupineLink string
	Rest                     []checker.Finding
	More                     int // findings that are not shown
	Problems                 []string
	Links                    []linked
	Facts                    []fact
	Trust                    []string
	Limits                   []string
}

// piece is a part of a story: text, or the number of a moment in the picture.
type piece struct {
	Words string
	N     int
}

type fact struct{ Name, Value string }

// maxRest is the maximum number of findings listed below the main one.
const maxRest = 12

func trial(k results.Key) string {
	if k.Try > 0 {
		return fmt.Sprintf("trial %d, try %d", k.Trial, k.Try)
	}
	return fmt.Sprintf("trial %d", k.Trial)
}

// Run returns the data for showing a run. id must be unique in the page.
func (v *view) Run(t *report.RunSummary, id string) *runView {
	r := &runView{RunSummary: t, Problems: report.Problems(t), Facts: facts(t), Trust: trust(t), Limits: limits(t)}
	r.Rest = t.Rest[:min(len(t.Rest), maxRest)]
	r.More = len(t.Rest) - len(r.Rest)
	r.Story = []piece{{Words: t.Story}}
	if tl := t.Picture(); tl != nil {
		r.Moments, r.Margin = tl.Moments, margin(tl)
		r.Story = number(t, tl)
		if len(tl.Hosts) > 0 {
			r.Timeline = template.HTML(drawing.Timeline(tl, id))
			r.Latency = template.HTML(drawing.Latency(tl))
		}
	}
	r.Porcupine = porcupine(t.Verdict)
	if len(t.Pages) > 0 {
		r.PorcupineLink = v.link(t, t.Pages[0])
	}
	for _, name := range t.Pages {
		property := strings.TrimSuffix(strings.TrimPrefix(name, "porcupine-"), ".html")
		r.Links = append(r.Links, linked{Name: "Porcupine's picture of the illegal operations: " + property, Link: v.link(t, name)})
	}
	for _, name := range []string{filepath.Base(results.HistoryPath(t.Dir)), results.VerdictFile, results.ManifestFile, results.ScenarioFile} {
		r.Links = append(r.Links, linked{Name: name, Link: v.link(t, name)})
	}
	if !v.Single {
		r.Links = append(r.Links, linked{Name: "the page of this run", Link: v.Page(t)})
	}
	r.Links = slices.DeleteFunc(r.Links, func(l linked) bool { return l.Link == "" })
	return r
}

// link returns the relative link from the page to a file of a run. It returns "" if the file does
// not exist.
func (v *view) link(t *report.RunSummary, name string) string {
	if v.Base == "" || t.Dir == "" {
		return ""
	}
	path := filepath.Join(t.Dir, name)
	if _, err := os.Stat(path); err != nil && name != File {
		return ""
	}
	return relative(v.Base, path)
}

// relative returns the link from a page in the directory base to a file. It returns "" if base is "".
func relative(base, path string) string {
	if base == "" {
		return ""
	}
	base, err1 := filepath.Abs(base)
	abs, err2 := filepath.Abs(path)
	if err1 != nil || err2 != nil {
		return ""
	}
	rel, err := filepath.Rel(base, abs)
	if err != nil {
		return ""
	}
	return "./" + filepath.ToSlash(rel)
}

var timesInStory = regexp.MustCompile(`\b(?:at|until) (-?[0-9.]+ ms)`)

// number inserts the numbers of moments after their times in a story. If several moments have the
// same time, it prefers a moment that belongs to the finding. If this does not decide, it prefers a
// moment whose host or node is named in the same clause.
func number(t *report.RunSummary, tl *timeline.Timeline) []piece {
	var named []int64
	if v := t.Verdict; v != nil && tl.Finding >= 0 && tl.Finding < len(v.Findings) {
		named = v.Findings[tl.Finding].Events
	}
	find := func(at, clause string) (best int) {
		most := -1
		for _, m := range tl.Moments {
			fit := 0
			if slices.Contains(named, m.Seq) {
				fit += 2
			}
			if slices.Contains(strings.Fields(clause), m.Lane) {
				fit++
			}
			if drawing.Time(m.T) == at && fit > most {
				best, most = m.N, fit
			}
		}
		return best
	}
	var pieces []piece
	last := 0
	for _, at := range timesInStory.FindAllStringSubmatchIndex(t.Story, -1) {
		before := clauseBreaks.Split(t.Story[:at[0]], -1)
		if n := find(t.Story[at[2]:at[3]], before[len(before)-1]); n > 0 {
			pieces = append(pieces, piece{Words: t.Story[last:at[3]]}, piece{N: n})
			last = at[3]
		}
	}
	return append(pieces, piece{Words: t.Story[last:]})
}

// clauseBreaks matches the boundaries between the clauses of a story.
var clauseBreaks = regexp.MustCompile(`; |, | and |: `)

func plain(s string) string { return clean.Line(redact.Text(s), maxWords) }

// word shortens a name for a heading or a table.
func word(s string) string { return clean.Line(s, 120) }

// short returns the name of a scenario without its lock system.
func short(scenario string) string { return word(scenario[strings.IndexByte(scenario, '/')+1:]) }

// sentence returns the first sentence of a story.
func sentence(story string) string {
	first, _, _ := strings.Cut(story, ". ")
	return first
}

// CSS is the style sheet of the page and of the pictures in it.
func CSS() string {
	b, err := files.ReadFile("page.css")
	if err != nil {
		panic(err) // cannot happen: the file is embedded
	}
	return document.BaseCSS + string(b) + drawing.CSS
}

// Compare renders two sets of runs side by side.
func Compare(w io.Writer, x *report.Comparison) error { return x.HTML(w) }

// WriteRun renders one run as a part of another page. That page must include the style sheet CSS.
func WriteRun(w io.Writer, t *report.RunSummary) error {
	v := &view{Single: true}
	return tmpl().ExecuteTemplate(w, "run", v.Run(t, "run"))
}
