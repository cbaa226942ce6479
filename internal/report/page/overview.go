package page

import (
	"io"
	"path/filepath"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
)

// Overview renders a result of any kind, with a section for each part. base is as for Write.
func Overview(w io.Writer, r *results.Result, base string) error {
	return tmpl().ExecuteTemplate(w, "overview.tmpl", overview{report.Overview{Result: r}, base})
}

type overview struct {
	report.Overview
	base string
}

// Tone returns the CSS class of a status.
func Tone(s results.Status) string {
	return map[results.Status]string{results.Passed: "safe", results.Known: "costly", results.Failed: "violated", results.Unanswered: "inconclusive"}[s]
}

// Link returns the link to the page of a part, or "".
func (o overview) Link(r *results.Result) string {
	if r.Page == "" || r.Dir == "" {
		return ""
	}
	return relative(o.base, filepath.Join(r.Dir, r.Page))
}

// RunLink returns the link to the run of a check, or "".
func (o overview) RunLink(r *results.Result, c results.Check) string {
	if c.Run == "" {
		return ""
	}
	return relative(o.base, filepath.Join(r.Dir, c.Run, File))
}

// Listed returns the first checks that did not pass.
func (overview) Listed(r *results.Result) []results.Check {
	all := report.Notable(r)
	return all[:min(len(all), maxListed)]
}
