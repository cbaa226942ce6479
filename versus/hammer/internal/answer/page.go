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

	"lockchaos/report/clean"
	"lockchaos/report/page"
	"lockchaos/versus/hammer/internal/tally"
	"lockchaos/versus/internal/plan"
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
	tmpl, err := template.New("hammer").Funcs(template.FuncMap{
		"css":        func() template.CSS { return template.CSS(page.CSS() + style) },
		"plain":      func(text string) string { return clean.Line(text, 2*maxWords) },
		"experiment": heading, "faults": faults, "heads": heads, "cells": cells, "first": firstIncident, "meaning": meaning,
		"problems": problems, "notes": notes, "key": plotKey, "name": nameOf, "seconds": tally.Seconds, "noun": tally.Noun,
		"timeline": func(x tally.Incident) template.HTML { return template.HTML(timeline(r, x)) },
	}).Parse(pageSource)
	if err != nil {
		return err
	}
	return tmpl.Execute(w, view{r, filepath.ToSlash(links)})
}

// Title names the locks.
func (v view) Title() string { return "Workers hammer " + list(locksOf(v.Result, anyRow)) }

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

// Tone returns the class of a cell of the table.
func (view) Tone(cell string) string {
	switch {
	case cell == "wrong":
		return "tag violated"
	case strings.HasPrefix(cell, "two holders"), cell == noAnswer:
		return "tag costly"
	case cell == "linearizable", cell == "one holder":
		return "tag safe"
	}
	return ""
}

type lockView struct {
	Name          string
	Rows          []*tally.Row
	Whole, Detail []template.HTML
}

// Locks returns the plots of each lock. Detail has the first round, if the whole call has too many faults to show.
func (v view) Locks() (all []lockView) {
	framed := func(plots []*svg) (figures []template.HTML) {
		for _, p := range plots {
			figures = append(figures, template.HTML(p.framed(plotWide, plotTall, "half", plotKey(v.Result))))
		}
		return figures
	}
	for _, name := range locksOf(v.Result, anyRow) {
		rows := rowsOf(v.Result, name)
		first := plots(v.Result, rows, func(row *tally.Row) *tally.Plot { return row.FirstPlot })
		all = append(all, lockView{name, rows, framed(plots(v.Result, rows, wholePlot)), framed(first)})
	}
	return all
}

type kindView struct {
	Title, About string
	Rows         []harmView
	Incidents    int
}

type harmView struct {
	*tally.Row
	Sum   string
	Shown []tally.Incident
}

// Kinds returns the incidents of each kind of fault that took effect, and those without a fault.
func (v view) Kinds() (all []kindView) {
	none := &plan.Kind{Name: tally.NoFault, Nouns: "no fault", About: "No fault of the plan was active. A busy machine or long work can outlast a lease, too."}
	for _, k := range append(plan.Kinds(), none) {
		kind := kindView{Title: strings.ToUpper(k.Nouns[:1]) + k.Nouns[1:], About: k.About}
		struck := 0
		for _, row := range v.Rows {
			harm := row.Incidents[k.Name]
			struck += row.Faults[k.Name]
			kind.Incidents += harm.N
			if harm.N > 0 {
				shown := slices.DeleteFunc(slices.Clone(row.Examples), func(x tally.Incident) bool { return x.Kind != k.Name })
				kind.Rows = append(kind.Rows, harmView{row, v.sum(row, k, len(shown)), shown})
			}
		}
		if struck+kind.Incidents > 0 {
			all = append(all, kind)
		}
	}
	return all
}

func (v view) sum(row *tally.Row, k *plan.Kind, shown int) string {
	harm := row.Incidents[k.Name]
	words := count(int64(harm.N), "incident", "incidents")
	if n := row.Faults[k.Name]; n > 0 {
		words += " in " + count(int64(n), k.Noun, k.Nouns)
	}
	words += ", " + v.Loss(harm.Lost)
	if shown < harm.N {
		words += fmt.Sprintf("; the page has %d", shown)
	}
	return words
}

// Loss says what an incident has cost.
func (v view) Loss(n int64) string {
	switch {
	case n < 0:
		return "the counter rose by " + fmt.Sprint(-n)
	case v.Settings.IsCounter():
		return count(n, "update lost", "updates lost")
	}
	return count(n, "wrong write", "wrong writes")
}
