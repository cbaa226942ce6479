package advise

import (
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report/drawing"
	"lockchaos/internal/text/markdown"
)

// Picture is an SVG file next to the page.
type Picture struct{ Name, SVG string }

// Markdown writes a page for a design review. It returns the pictures of the page, whose names
// start with base. They are separate files, because GitHub and GitLab show no pictures inside a
// Markdown file.
func (a *Answer) Markdown(w io.Writer, base string) ([]Picture, error) {
	var b strings.Builder
	fmt.Fprintf(&b, "# How do we %s?\n\n", a.Does)
	switch {
	case !a.Proven:
		fmt.Fprintf(&b, "**%s**\n\n**Decision:** open. The guide suggests %s.", unproven, a.Form)
	case len(a.Rows) == 1:
		fmt.Fprintf(&b, "**Is a lock enough?** Yes, because a double run breaks nothing.\n\n**Decision:** %s.", a.Form)
	case a.EnoughIf != "":
		fmt.Fprintf(&b, "**Is a lock enough?** Only if %s: %s in %s.\n\n**Decision:** %s.", a.EnoughIf, a.Harm, a.Rows[0].frequency(), a.Form)
	default:
		fmt.Fprintf(&b, "**Is a lock enough?** No: %s in %s.\n\n**Decision:** %s.", a.Harm, a.Rows[0].frequency(), a.Form)
	}
	fmt.Fprintf(&b, " %s\n\n%s", strings.Join(a.Design[:], " "), a.markdownCode())
	if a.Proven {
		fmt.Fprintf(&b, "**Which lock?** %s\n\n", whichLock)
	}
	fmt.Fprintf(&b, "## Measured (%s)\n\nIn each run, the holder is paused for longer than its lease.\n\n%s", a.setting(), markdown.Head("protected by", a.Harm+" in"))
	for _, r := range a.Rows {
		b.WriteString(markdown.TextRow(r.Form, r.frequency()))
	}
	if a.Rows[0].cost() != "" {
		fmt.Fprintf(&b, "\n%s:\n\n", costTitle)
		for _, r := range a.Rows {
			fmt.Fprintf(&b, "* %s: %s\n", r.Form, r.cost())
		}
	}
	fmt.Fprintf(&b, "\nRepeat it with lockchaos:\n\n```\n%s\n```\n", a.Command)
	if a.EnoughIf != "" {
		fmt.Fprintf(&b, "\n%s\n", a.assumption())
	}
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
		for _, m := range t.Moments {
			words = append(words, m.Words)
		}
		p := Picture{fmt.Sprintf("%s-%d.svg", base, i+1), drawing.Figure(t, title)}
		pictures = append(pictures, p)
		fmt.Fprintf(&b, "\n## %s\n\n![%s](%s)\n", title, strings.Join(words, "; "), url.PathEscape(p.Name))
	}
	b.WriteString("\n## Limits of the runs\n\n" + bullets(a.limits()))
	_, err := io.WriteString(w, b.String())
	return pictures, err
}

// limits lists what the runs do not show.
func (a *Answer) limits() []string {
	all := append(slices.Clip(a.Unmeasured),
		"The pause is made on purpose. The runs show that the damage can happen, not how often: `./chaos odds` estimates that.")
	if a.Where == worlds[scenario.Simulation] {
		all = append(all, "The lock library is real, and the servers are simulated. `--on local` uses real servers.")
	}
	return all
}
