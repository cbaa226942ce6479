package answer

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/hammer/internal/plan"
	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/duration"
	"lockchaos/internal/plural"
	"lockchaos/report/clean"
	"lockchaos/report/drawing"
	"lockchaos/report/page"
)

//go:embed page.tmpl
var pageSource string

// view is the data of the page.
type view struct {
	*tally.Result
	links string // the folder of the call, as seen from the page; "" for a page without links
}

// HTML writes the page. links is the folder of the call as seen from the page, or "" for a page without links.
func HTML(w io.Writer, r *tally.Result, links string) error {
	t := tableOf(r)
	tmpl, err := template.New("hammer").Funcs(template.FuncMap{
		"css":     func() template.CSS { return template.CSS(page.CSS() + drawing.CourseCSS + drawing.MoreColoursCSS) },
		"plain":   func(text string) string { return clean.Line(text, 2*maxWords) },
		"svg":     func(k drawing.Course) template.HTML { return template.HTML(k.SVG()) },
		"legend":  func() template.HTML { return template.HTML(drawing.Legend(legend(r), lineWide)) },
		"heading": heading, "first": firstIncident, "problems": problems, "notes": notes, "key": plotKey, "name": nameOf,
		"blocks": t.blocks, "outages": t.outages, "verdicts": t.verdicts, "corner": t.corner, "meanings": t.meanings, "untested": t.untested,
		"conclusion": t.conclusion, "reach": t.reach, "seconds": duration.Seconds, "timeline": timeline,
		"conditions": t.conditions, "bare": t.onBareMajorities, "releases": t.onLostReleases, "writeCounts": t.writeCounts, "files": t.files,
		"comebacks": t.comebacks, "code": codeOf, "eachWorker": t.eachWorker, "watched": t.watched, "entries": t.entries,
	}).Parse(pageSource)
	if err != nil {
		return err
	}
	return tmpl.Execute(w, view{r, filepath.ToSlash(links)})
}

// Title names the locks.
func (v view) Title() string {
	return "Workers hammer " + plural.List(locksOf(v.Result, func(*tally.Row) bool { return true }), "and")
}

// Workers describes the settings that all locks share.
func (v view) Workers() string {
	s := v.Settings
	return fmt.Sprintf("Lease %s, work %s, rest %s, seed %d. A refused worker tries again after about %s.", duration.Exact(s.TTL), workOf(s), duration.Exact(s.Rest), s.Seed, duration.Exact(s.Retry))
}

// link returns the link to a file of the call, or "".
func (v view) link(file string) string {
	if v.links == "" || !filepath.IsLocal(file) {
		return ""
	}
	return "./" + path.Join(v.links, file)
}

// Picture returns the link to Porcupine's picture, or "".
func (v view) Picture() string {
	if !v.HasPicture {
		return ""
	}
	return v.link(tally.Picture)
}

// RunPage returns the link to the page of a run, or "".
func (v view) RunPage(run string) string { return v.link(path.Join(run, page.File)) }

// Whole returns the plots of a lock.
func (v view) Whole(l *tally.Lock) []drawing.Course { return courses(v.Result, l.Rows, wholePlot) }

// FirstRound returns the plots of the first round, if the whole call has too many faults to show.
func (v view) FirstRound(l *tally.Lock) []drawing.Course { return courses(v.Result, l.Rows, firstPlot) }

type kindView struct {
	Title, About string
	Rows         []harmView
}

type harmView struct {
	*tally.Row
	Sum   string
	Shown []tally.Incident
}

// Incidents returns the incidents of each kind of fault that took effect, and those without a fault.
func (v view) Incidents() (all []kindView) {
	struck := v.Kinds()
	kinds := slices.Concat(plan.Kinds(), tally.Unplanned())
	if v.IsRandom() {
		kinds = tally.Causes()
	}
	for _, k := range kinds {
		kind := kindView{Title: capital(k.Nouns), About: k.About}
		for _, row := range v.Rows {
			if row.Incidents[k.Name].N > 0 {
				shown := slices.DeleteFunc(slices.Clone(row.Examples), func(x tally.Incident) bool { return x.Kind != k.Name })
				kind.Rows = append(kind.Rows, harmView{row, v.sum(row, k, len(shown)), shown})
			}
		}
		if kind.Rows != nil || slices.Contains(struck, k) {
			all = append(all, kind)
		}
	}
	return all
}

func (v view) sum(row *tally.Row, k *plan.Kind, shown int) string {
	harm := row.Incidents[k.Name]
	words := []string{plural.Count(harm.N, "incident")}
	if n := row.Faults[k.Name]; n > 0 {
		words[0] += " in " + plural.Count(n, "fault")
	}
	words = append(words, v.Loss(harm.Lost))
	if shown < harm.N {
		words = append(words, fmt.Sprintf("the page has %d", shown))
	}
	return strings.Join(words, "; ")
}

// Loss says what an incident has cost.
func (v view) Loss(n int64) string {
	switch {
	case n < 0:
		return "the counter rose by " + fmt.Sprint(-n)
	case v.Settings.IsCounter():
		return plural.Either(n, "increment lost", "increments lost")
	}
	return plural.Count(n, "wrong write")
}
