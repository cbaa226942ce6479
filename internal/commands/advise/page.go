package advise

import (
	"fmt"
	"io"
	"net/url"
	"strings"

	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
)

// Picture is an SVG file next to the page.
type Picture struct{ Name, SVG string }

// Markdown writes a page for a design review. It returns the pictures of the page, whose names
// start with base. They are separate files, because GitHub and GitLab show no pictures inside a
// Markdown file.
func (a *Answer) Markdown(w io.Writer, base string) ([]Picture, error) {
	err := a.Document().Markdown(w, document.Full)
	var pictures []Picture
	for i, r := range a.Rows {
		if r.shown == nil || r.shown.Drawing == nil {
			continue
		}
		title := fmt.Sprintf("With %s: %s", r.Form, a.Harm)
		if r.Harmed == 0 {
			title = fmt.Sprintf("With %s: no damage", r.Form)
		}
		t := a.story(r.shown.Drawing)
		var words []string // for programs that show no pictures
		for _, m := range t.Steps.Moments() {
			words = append(words, m.Clause)
		}
		p := Picture{fmt.Sprintf("%s-%d.svg", base, i+1), drawing.Figure(t, title)}
		pictures = append(pictures, p)
		fmt.Fprintf(w, "\n### %s\n\n![%s](%s)\n", title, strings.Join(words, "; "), url.PathEscape(p.Name))
	}
	return pictures, err
}
