package table

import (
	"cmp"
	_ "embed"
	"html/template"
	"io"
	"slices"
	"strings"

	"lockchaos/report/drawing"
	"lockchaos/report/page"
)

//go:embed page.tmpl
var pageSource string

// HTML writes the page. It is one file: the runs that it links to are in it.
func (t *Table) HTML(w io.Writer) error {
	e := t.evidence()
	tmpl, err := template.New(Suite).Funcs(template.FuncMap{
		"css":   func() template.CSS { return template.CSS(page.CSS()) },
		"locks": func() []*Lock { return t.Locks }, "answers": t.answers, "charts": t.charts,
		"advice": t.advice, "findings": t.findings, "warnings": t.warnings, "legend": t.legend, "setups": t.setups, "caveats": t.caveats,
		"failures": t.holdersGrid, "guardLines": t.guardLines, "refusals": t.refusals, "prices": t.prices, "folded": folded, "footnoted": footnoted,
		"example": e.example, "link": e.link, "runs": func() []shownRun { return e.Runs },
		"ownSettings": t.ownSettings, "proofs": func() []Entry { return e.proofs }, "join": strings.Join, "time": drawing.Time,
	}).Parse(pageSource)
	if err != nil {
		return err
	}
	return tmpl.Execute(w, t)
}

// Title asks the question that the page answers.
func (t *Table) Title() string {
	var heads []string
	for _, l := range t.Locks {
		if head := cmp.Or(l.Head, l.Name); !slices.Contains(heads, head) {
			heads = append(heads, head)
		}
	}
	return "The same faults for " + list(heads, "and")
}
