package answer

import (
	_ "embed"
	"html/template"
	"io"

	"lockchaos/report/drawing"
	"lockchaos/report/page"
	"lockchaos/versus/internal/result"
)

//go:embed page.tmpl
var pageSource string

// HTML writes the page. It is one file: the runs that it links to are in it.
func (a *Answer) HTML(w io.Writer) error {
	t, e := a.Table, newEvidence(a.Table, a.Dir)
	tmpl, err := template.New(result.Suite).Funcs(template.FuncMap{
		"locks": func() []*result.Lock { return t.Locks }, "link": e.link, "time": drawing.Time, "code": codeInHTML,
		"stepsNote": func() string { return stepsNote },
	}).Parse(pageSource)
	if err != nil {
		return err
	}
	users, others := allChanges(t)
	command, rows := howOften(t)
	return tmpl.Execute(w, map[string]any{
		"CSS": template.CSS(page.CSS()), "Title": title(t), "Heading": heading(t), "Advice": advice(t), "Warnings": warnings(t), "Gaps": Gaps(t),
		"Users": users, "Others": others, "Short": shortGrids(t), "Legend": legend(t), "Setups": setups(t), "Example": e.example(),
		"Grids": allGrids(t), "Hammer": command, "HowOften": howOftenWords(rows), "Debate": debate(t), "Charts": charts(t),
		"InterventionsTitle": interventionsTitle, "Interventions": a.Interventions, "Limits": append(ourSettings(t), a.Notes...),
		"Guards": t.Guards, "Versions": versions(t), "Command": t.Command, "Runs": e.runs,
	})
}

func codeInHTML(text string) template.HTML {
	code := func(text string) string { return "<code>" + template.HTMLEscapeString(text) + "</code>" }
	return template.HTML(withCode(text, template.HTMLEscapeString, code))
}
