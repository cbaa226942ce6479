package report

import (
	"cmp"
	"fmt"
	"io"

	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
)

// View says how a report is shown.
type View struct {
	// Format is terminal, verbose, comment, markdown or html.
	Format string
	// Width is that of the terminal, or 0 if it is unknown.
	Width int
	// Page is set for the format html.
	Page Page
}

// Page supplies the parts that only a page has.
type Page interface {
	// Link returns the link to a file in a folder, or "". Without a name, the file is the folder's report.
	Link(dir, name string) string
	// Evidence returns the timeline of a run, and all that is known about it.
	Evidence(t *RunSummary) []document.Block
}

// Write shows the runs of a batch or of a search.
func (v View) Write(w io.Writer, d *Digest) error {
	if t := d.Runs; v.Format == "markdown" && len(t) == 1 && t[0].failure() != nil && !d.hasOnlyIncident() {
		if h, err := t[0].History(); err == nil {
			return writeUpstream(w, t[0], h)
		}
	}
	switch {
	case d.Search() != nil:
		return v.write(w, v.search(d))
	case d.Incident() != "":
		return v.write(w, d.incidentAnswer())
	}
	return v.write(w, v.batch(d))
}

func (v View) write(w io.Writer, d document.Document) error {
	const widest = 100
	d.CSS = drawing.CSS + ".doc svg.sequence{max-width:1000px}"
	return d.Write(w, v.Format, min(cmp.Or(v.Width, widest), widest))
}

// isBrief reports whether the view leaves out the details.
func (v View) isBrief() bool { return v.Format == "terminal" || v.Format == "comment" }

func (v View) isTerminal() bool { return v.Format == "terminal" || v.Format == "verbose" }

// onTerminal returns a paragraph that only a terminal shows, such as the title of its document.
func (v View) onTerminal(text string) document.Paragraph {
	if !v.isTerminal() {
		text = ""
	}
	return document.Paragraph{Text: text}
}

// command returns a command to copy. A comment has none, because a command may name a path or an address.
func (v View) command(label, text string) document.Code {
	if v.Format == "comment" {
		text = ""
	}
	return document.Code{Label: label, Text: text}
}

func (v View) link(dir, name string) string {
	if v.Page == nil {
		return ""
	}
	return v.Page.Link(dir, name)
}

// evidence returns the folded evidence of a run. Only a page has any.
func (v View) evidence(t *RunSummary) document.Details {
	if v.Page == nil {
		return document.Details{}
	}
	return document.Details{Summary: "Timeline and evidence", IsFolded: true, Blocks: v.Page.Evidence(t)}
}

// first returns the first n of all, and a line that counts the others, or "".
func first[T any](all []T, n int, noun string) ([]T, string) {
	if len(all) <= n {
		return all, ""
	}
	return all[:n], fmt.Sprintf("… and %s", count(len(all)-n, "more "+noun))
}

// hint returns a line about omitted parts, with the place that has them.
func (v View) hint(more string) document.Paragraph {
	if more != "" && v.isBrief() {
		more += ": see the report, or use --verbose"
	}
	return document.Paragraph{Text: more}
}
