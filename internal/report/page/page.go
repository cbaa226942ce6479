// Package page renders a report as one self-contained HTML page without scripts or external
// files.
package page

import (
	"cmp"
	_ "embed"
	"io"
	"os"
	"path/filepath"

	"lockchaos/internal/report"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
)

// File is the name of the page in a directory of results.
const File = "report.html"

// Write renders d. base is the directory in which the page is saved, or "" if the page is not saved.
// Links to the files of runs are relative to base.
func Write(w io.Writer, d *report.Digest, base string) error {
	if len(d.Runs) == 1 && d.Search() == nil {
		return folder(base).run(d).HTML(w)
	}
	return View(base).Write(w, d)
}

// View returns the view of a page. base is as for Write.
func View(base string) report.View { return report.View{Format: "html", Page: folder(base)} }

// WriteRun renders one run as a part of another page. That page must include CSS and document.BlockCSS.
func WriteRun(w io.Writer, t *report.RunSummary) error {
	_, err := io.WriteString(w, document.Fragment(folder("").Evidence(t)...))
	return err
}

//go:embed page.css
var plainCSS string

// CSS is the style sheet for a page that is no document, and for the pictures in it.
func CSS() string { return document.BaseCSS + plainCSS + drawing.CSS }

// folder is the directory of a page, or "".
type folder string

// Link returns the relative link to a file. Only a report need not exist yet.
func (f folder) Link(dir, name string) string {
	if f == "" || dir == "" {
		return ""
	}
	base, err1 := filepath.Abs(string(f))
	file, err2 := filepath.Abs(filepath.Join(dir, cmp.Or(name, File)))
	relative, err3 := filepath.Rel(base, file)
	if _, err := os.Stat(file); cmp.Or(err1, err2, err3) != nil || err != nil && filepath.Base(file) != File {
		return ""
	}
	return "./" + filepath.ToSlash(relative)
}
