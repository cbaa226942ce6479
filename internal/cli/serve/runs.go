package serve

import (
	"bytes"
	"errors"
	"io/fs"
	"mime"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lockchaos/internal/cli/failure"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/versus"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/report"
	"lockchaos/internal/report/page"
	"lockchaos/internal/text/redact"
)

// Limits for one page: the number of runs, and the size of each file of a run.
const (
	maxDrawn = 1000
	maxFile  = 64 << 20
)

var errTooMany = errors.New("this directory has too many runs for one page: choose one in the list of runs")

// textFiles lists the files of a run that are served as text.
var textFiles = []string{results.HistoryFile, packed, results.VerdictFile, results.ManifestFile, results.ScenarioFile,
	results.SummaryFile, results.SweepFile, results.ShardFile, results.TimelineFile,
	results.ResultFile, results.SearchFile, versus.File, "versus.md", hammer.File, decisionFile}

// packed is the name of a compressed history. The browser decompresses it.
const packed = results.HistoryFile + history.Packed

var errFolder = errors.New("this folder is not a result, but contains several: merge them if they are shards, or start serve with this folder as --results")

var picture = regexp.MustCompile(`^porcupine(-[a-z-]+)?\.html$`)

// runs serves a path of the results: a file of a run, or a report of all runs at or below a
// directory.
func (s *server) runs(w http.ResponseWriter, r *http.Request) {
	p := strings.TrimSuffix(r.PathValue("path"), "/")
	if !isValidPath(p) {
		showError(w, http.StatusNotFound, errNoFile)
		return
	}
	root, err := s.open()
	if err != nil {
		showError(w, http.StatusNotFound, errNoFile)
		return
	}
	defer root.Close()
	if dir, name := path.Split(p); name == page.File {
		p = strings.TrimSuffix(dir, "/")
	}
	info, err := lstatAll(root, p)
	if isMissing(err) && path.Base(p) == results.HistoryFile {
		p += history.Packed
		info, err = lstatAll(root, p)
	}
	switch {
	case err != nil:
		showError(w, http.StatusNotFound, errNoFile)
	case info.IsDir() && !strings.HasSuffix(r.URL.Path, "/") && path.Base(r.URL.Path) != page.File:
		http.Redirect(w, r, "/runs/"+p+"/", http.StatusMovedPermanently) // the / at the end makes the relative links of the page work
	case info.IsDir():
		s.report(w, root, p, path.Base(r.URL.Path) == page.File)
	default:
		s.file(w, r, root, p, info)
	}
}

// lstatAll returns the file info of a path, or an error if any part of the path is a link.
func lstatAll(root *os.Root, p string) (fs.FileInfo, error) {
	var info fs.FileInfo
	parts := strings.Split(p, "/")
	for i := range parts {
		var err error
		if info, err = root.Lstat(path.Join(parts[:i+1]...)); err != nil {
			return nil, err
		}
		if last := i == len(parts)-1; !info.IsDir() && !(last && info.Mode().IsRegular()) {
			return nil, fs.ErrNotExist
		}
	}
	return info, nil
}

// file serves a file of a run, without the values of its adapter.
func (s *server) file(w http.ResponseWriter, r *http.Request, root *os.Root, p string, info fs.FileInfo) {
	name := path.Base(p)
	drawn := picture.MatchString(name)
	isPage := name == versus.Page || name == hammer.Page
	isFailure := path.Ext(name) == failure.Extension && slices.Contains(s.resultIn(root, path.Dir(p)).Files, name) // any other may hold files of the user
	if !drawn && !isPage && !isFailure && !slices.Contains(textFiles, name) {
		showError(w, http.StatusNotFound, errNoFile)
		return
	}
	if info.Size() > maxFile {
		showError(w, http.StatusUnprocessableEntity, errors.New("this file is too large to serve: read it in the folder of the results"))
		return
	}
	data, err := root.ReadFile(p)
	if err != nil {
		showError(w, http.StatusNotFound, errNoFile)
		return
	}
	if run, err := results.OpenRun(filepath.Join(s.Root, filepath.FromSlash(path.Dir(p)))); err == nil {
		redact.LearnJSON(run.Manifest.Options)
	}
	if data, err = redact.File(name, data); err != nil {
		showError(w, http.StatusUnprocessableEntity, errors.New("this file is damaged, so it cannot be redacted"))
		return
	}
	kind := "text/plain; charset=utf-8"
	if drawn {
		kind = "text/html; charset=utf-8"
		w.Header().Set("Content-Security-Policy", policyPicture)
	}
	if isPage {
		kind = "text/html; charset=utf-8"
		w.Header().Set("Content-Security-Policy", policySaved)
	}
	if isFailure {
		kind = "application/zip"
		w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	}
	if name == packed {
		w.Header().Set("Content-Encoding", "gzip")
	}
	w.Header().Set("Content-Type", kind)
	http.ServeContent(w, r, "", info.ModTime(), bytes.NewReader(data))
}

// report serves the page of the runs at or below a directory. chaos report makes the same page.
func (s *server) report(w http.ResponseWriter, root *os.Root, p string, byName bool) {
	result := s.resultIn(root, p)
	if result.Parts != nil {
		s.withoutRuns(w, root, p, result, byName)
		return
	}
	if s.innerResult(root, p, result) != nil {
		showError(w, http.StatusNotFound, errFolder)
		return
	}
	dirs, err := findRuns(root, p)
	if err != nil && (result.Kind == "" || errors.Is(err, errTooMany)) {
		code := http.StatusNotFound
		if errors.Is(err, errTooMany) {
			code = http.StatusUnprocessableEntity
		}
		showError(w, code, err)
		return
	}
	base := filepath.Join(s.Root, filepath.FromSlash(p))
	var all []*results.Saved
	for _, dir := range dirs {
		if x := s.saved(root, dir); x != nil {
			all = append(all, x)
		}
	}
	if len(all) == 0 && result.Kind != "" {
		s.withoutRuns(w, root, p, result, byName)
		return
	}
	if len(all) == 0 {
		showError(w, http.StatusNotFound, errors.New("no run in this directory has been judged yet"))
		return
	}
	d := report.NewDigest(all)
	if result.Kind != "" {
		d.PartOf(result)
	}
	var b bytes.Buffer
	if err := page.Write(&b, d, base); err != nil {
		showError(w, http.StatusInternalServerError, err)
		return
	}
	w.Header().Set("Content-Security-Policy", policyReport)
	send(w, http.StatusOK, b.Bytes())
}

// findRuns finds the run directories at or below p. Links are not followed.
func findRuns(root *os.Root, p string) ([]string, error) {
	var dirs []string
	seen := 0
	err := fs.WalkDir(root.FS(), p, func(at string, d fs.DirEntry, err error) error {
		if seen++; err != nil || seen > 40*maxDrawn {
			return errors.Join(err, errTooMany)
		}
		if d.IsDir() && d.Name() == results.LogsDir {
			return fs.SkipDir
		}
		if d.Type().IsRegular() && d.Name() == results.ManifestFile {
			dirs = append(dirs, path.Dir(at))
		}
		if len(dirs) > maxDrawn {
			return errTooMany
		}
		return nil
	})
	if err == nil && len(dirs) == 0 {
		err = errNoFile
	}
	return dirs, err
}

// saved reads one run. It returns nil if the run has not been judged yet. If the run cannot be
// read, the result contains only the error.
func (s *server) saved(root *os.Root, dir string) *results.Saved {
	broken := func(words string) *results.Saved {
		return &results.Saved{Assessment: &results.Assessment{Key: results.Key{Scenario: dir, Guard: "unknown", Trial: 1}, Error: words}}
	}
	for _, name := range []string{results.ManifestFile, results.VerdictFile, results.HistoryFile, packed, results.TimelineFile} {
		info, err := root.Lstat(path.Join(dir, name))
		switch {
		case isMissing(err):
		case err != nil, !info.Mode().IsRegular(), info.Size() > maxFile:
			return broken(name + " is not a readable file")
		}
	}
	x, err := results.OpenRun(filepath.Join(s.Root, filepath.FromSlash(dir)))
	if err == nil {
		return x
	}
	if _, err := root.Lstat(path.Join(dir, results.VerdictFile)); isMissing(err) {
		return nil
	}
	var f *results.FileError
	if errors.As(err, &f) { // hide the path on this machine
		return broken(filepath.Base(f.Path) + ": " + f.Err.Error())
	}
	return broken("it cannot be read")
}
