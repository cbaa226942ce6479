// Package show prints results, and saves their reports.
package show

import (
	"io"
	"slices"

	"lockchaos/internal/report"
	"lockchaos/internal/report/page"
)

// rendering is one format of a report, with the name of its file in the folder of a result.
type rendering struct {
	Format, File string
	Verbose      bool
}

// Renderings returns all formats.
func Renderings() []rendering {
	return []rendering{
		{Format: "terminal", File: "report.txt"}, {Format: "html", File: page.File}, {Format: "markdown", File: "report.md"},
		{Format: "comment", File: "report.comment.md"}, {Format: "junit", File: "report.junit.xml"}, {Format: "json", File: "report.json"},
	}
}

// Write renders runs. base is the directory of the file, or "" for standard output.
func (r rendering) Write(w io.Writer, d *report.Digest, base string) error {
	switch r.Format {
	case "html":
		return page.Write(w, d, base)
	case "junit":
		return report.JUnit(w, d)
	case "json":
		return report.JSON(w, d)
	}
	return r.view(w).Write(w, d)
}

// overview renders a result of any kind.
func (r rendering) overview(w io.Writer, o report.Overview, base string) error {
	switch r.Format {
	case "html":
		return page.View(base).Overview(w, o.Result)
	case "junit":
		return o.JUnit(w)
	case "json":
		return o.JSON(w)
	}
	return r.view(w).Overview(w, o.Result)
}

func (r rendering) view(w io.Writer) report.View {
	return report.View{Format: VersusFormat(r.Format, r.Verbose), Width: Columns(w)}
}

// Print shows runs on a terminal.
func Print(w io.Writer, d *report.Digest, verbose bool) error {
	return rendering{Format: "terminal", Verbose: verbose}.Write(w, d, "")
}

// RenderingOf returns one of the formats.
func RenderingOf(format string) rendering { return Renderings()[slices.Index(Formats(), format)] }

// SavedForms returns the formats that are saved with every batch. It leaves out JSON, which would
// only repeat the files of the runs.
func SavedForms() []rendering {
	return slices.DeleteFunc(Renderings(), func(r rendering) bool { return r.Format == "json" })
}

// Formats returns the names of all formats, terminal first.
func Formats() []string {
	var names []string
	for _, r := range Renderings() {
		names = append(names, r.Format)
	}
	return names
}
