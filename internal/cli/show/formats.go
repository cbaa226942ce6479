// Package show prints results, and saves their reports.
package show

import (
	"io"
	"slices"

	"lockchaos/internal/report"
	"lockchaos/internal/report/page"
)

// rendering is one format of a report.
type rendering struct {
	Format, File string
	Verbose      bool
	// Write renders d. base is the directory of the file, or "" for standard output.
	Write func(w io.Writer, d *report.Digest, base string) error
	// overview renders a result of any kind. listsRuns is set if it needs the saved runs of the parts.
	overview  func(w io.Writer, o report.Overview, base string) error
	listsRuns bool
}

// Renderings returns all formats. file is the name of the saved report in a batch directory.
func Renderings() []rendering {
	return []rendering{
		{
			Format: "terminal", File: "report.txt",
			Write:    func(w io.Writer, d *report.Digest, _ string) error { return report.Brief(w, d, Columns(w)) },
			overview: func(w io.Writer, o report.Overview, _ string) error { return o.Terminal(w, Columns(w)) },
		},
		{
			Format: "html", File: page.File, Write: page.Write,
			overview: func(w io.Writer, o report.Overview, base string) error { return page.Overview(w, o.Result, base) },
		},
		textRendering("markdown", "report.md", report.Markdown, report.Overview.Markdown, false),
		textRendering("comment", "report.comment.md", report.Comment, report.Overview.Comment, false),
		textRendering("junit", "report.junit.xml", report.JUnit, report.Overview.JUnit, true),
		textRendering("json", "report.json", report.JSON, report.Overview.JSON, true),
	}
}

// textRendering returns a format without links.
func textRendering(format, file string, runs func(io.Writer, *report.Digest) error, overview func(report.Overview, io.Writer) error, listsRuns bool) rendering {
	return rendering{
		Format: format, File: file, listsRuns: listsRuns,
		Write:    func(w io.Writer, d *report.Digest, _ string) error { return runs(w, d) },
		overview: func(w io.Writer, o report.Overview, _ string) error { return overview(o, w) },
	}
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
