package failure

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"lockchaos/history"
	"lockchaos/internal/input"
	"lockchaos/internal/program"
	"lockchaos/report"
	"lockchaos/results"
)

// Packed is a failure file in memory.
type Packed struct {
	Zip   []byte
	Files []Entry
	// Notes say what the receiver needs, and what was left out.
	Notes []string
}

// Pack packs the run in dir for a file with this name. include names further files and folders of the host.
// If about is not nil, the file tells only of that incident.
func Pack(dir, name string, include []string, about *results.Incident) (*Packed, error) {
	run, err := results.OpenRun(dir)
	if err != nil {
		return nil, err
	}
	l, err := lockOf(run.Manifest)
	if err != nil {
		return nil, fmt.Errorf("%s: options: %w", filepath.Join(dir, results.ManifestFile), err)
	}
	folder := run.Manifest.HostFolder(dir)
	if !NamesFiles(l.Command, folder) { // the results have moved
		folder = "."
	}
	h, err := findHost(l, folder, include)
	if err != nil {
		return nil, err
	}
	s, files := newScrubber(l, h, run.Manifest.Lock, os.Environ()), map[string]content{}
	if err := errors.Join(addRun(files, dir, s, about, h.built.versions), addHost(files, h, s, run.Manifest.Started)); err != nil {
		return nil, err
	}
	if err := addReport(files, "chaos replay "+program.Quote(name)); err != nil {
		return nil, fmt.Errorf("%s cannot be packed: %w", dir, err)
	}
	p := &Packed{Files: entries(files)}
	if l.hasOwnFiles() {
		p.Notes = append([]string{"A replay starts your adapter with: " + program.Line(s.now)}, h.advice()...)
	}
	if binary, err := os.Stat(h.built.file); err == nil && binary.ModTime().After(run.Manifest.Started) {
		p.Notes = append(p.Notes, "The adapter was built again after the run, so the versions in this file may not be those of the run.")
	}
	list, _ := json.MarshalIndent(h.index(p.Files), "", "\t") // texts and numbers always have a JSON form
	files[indexFile] = content{data: append(list, '\n')}
	p.Zip, err = compress(files, run.Manifest.Started)
	return p, err
}

func (h *host) index(files []Entry) index {
	x := index{Format: format, Version: version, Files: files}
	borrowed := h.leftOut()
	if isInterpreter(h.program) && below(h.root, h.program) { // a virtual environment
		borrowed = append(borrowed, h.program)
	}
	for _, file := range borrowed {
		x.LeftOut = append(x.LeftOut, h.relative(file))
	}
	if h.built.source != "" {
		x.GoBuild = &goBuild{Program: h.relative(h.built.rebuilt()), Tags: h.built.tags}
	}
	for _, dir := range h.pythonPath {
		x.PythonPath = append(x.PythonPath, h.relative(dir))
	}
	return x
}

func addRun(files map[string]content, dir string, s *scrubber, about *results.Incident, versions []string) error {
	for _, name := range runFiles {
		data, err := ReadRunFile(dir, name, maxUnpacked)
		if errors.Is(err, fs.ErrNotExist) && name == results.ScenarioFile { // a schedule has none
			continue
		}
		if err == nil && name == results.ManifestFile && (about != nil || versions != nil) {
			data, err = amended(data, about, versions)
		}
		if err == nil {
			data, err = s.runFile(name, data)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", filepath.Join(dir, name), err)
		}
		files[path.Join(runFolder, name)] = content{data: data}
	}
	return nil
}

func amended(manifest []byte, about *results.Incident, versions []string) ([]byte, error) {
	var m results.Manifest
	if err := input.JSON(manifest, &m); err != nil {
		return nil, err
	}
	m.Incident = about
	m.Adapter = versions
	return json.MarshalIndent(m, "", "  ")
}

// ReadRunFile returns the text of a file of a run, also of a packed history.
func ReadRunFile(dir, name string, limit input.Limit) ([]byte, error) {
	if name != results.HistoryFile {
		return limit.ReadRegular(filepath.Join(dir, name))
	}
	file := results.HistoryPath(dir)
	if err := results.Regular(file); err != nil {
		return nil, err
	}
	f, err := history.OpenText(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return limit.Read(f)
}

func addHost(files map[string]content, h *host, s *scrubber, ran time.Time) error {
	binary, notBuilt := os.Stat(h.built.file)
	for _, file := range h.files {
		info, err := os.Stat(file)
		if err != nil {
			return err
		}
		data, err := maxUnpacked.ReadRegular(file)
		if err != nil {
			return err
		}
		var remarks []string
		if info.ModTime().After(ran) {
			remarks = append(remarks, "CHANGED since the run")
		} else if notBuilt == nil && info.ModTime().After(binary.ModTime()) {
			remarks = append(remarks, "CHANGED since the adapter was built")
		}
		if filepath.Base(file) == nodeManifest {
			data, remarks = forNode(data), append(remarks, "only what Node reads, and the dependencies")
		}
		if isText(data) {
			clean := s.hostFile(file, string(data))
			if clean != string(data) {
				remarks = append(remarks, "a password or a path is replaced; others may remain")
			}
			data = []byte(clean)
		} else {
			remarks = append(remarks, "no text, so not checked for passwords and paths")
		}
		files[path.Join(hostFolder, h.relative(file))] = content{data, info.Mode()&0o100 != 0, strings.Join(remarks, "; ")}
	}
	return nil
}

// forNode reduces a package.json, because its scripts and settings may hold secrets.
func forNode(manifest []byte) []byte {
	keys := map[string]json.RawMessage{}
	_ = input.JSON(manifest, &keys) // nothing is left of a damaged file
	maps.DeleteFunc(keys, func(key string, _ json.RawMessage) bool {
		return !slices.Contains([]string{"name", "type", "main", "exports", "imports", "dependencies"}, key)
	})
	reduced, _ := json.MarshalIndent(keys, "", "  ") // they were JSON before
	return append(reduced, '\n')
}

func isText(data []byte) bool { return utf8.Valid(data) && !bytes.Contains(data, []byte{0}) }

// addReport opens the files as a receiver does, and adds the report of what it finds.
func addReport(files map[string]content, repeat string) error {
	o, err := lay(files, repeat)
	if err != nil {
		return err
	}
	defer o.Close()
	run, err := openJudged(o.Run)
	if err == nil && run.Manifest.Search == nil {
		_, _, err = results.Repeatable(o.Run)
	}
	if err != nil {
		return err
	}
	for _, name := range []string{results.ManifestFile, results.VerdictFile} { // they have the new command
		data, err := input.Result.ReadRegular(filepath.Join(o.Run, name))
		if err != nil {
			return err
		}
		files[path.Join(runFolder, name)] = content{data: data}
	}
	var b bytes.Buffer
	err = report.Markdown(&b, report.NewDigest([]*results.Saved{run}))
	files[reportFile] = content{data: b.Bytes()}
	return err
}

// openJudged opens a run. For an incident, it first limits the verdict to that incident.
func openJudged(dir string) (*results.Saved, error) {
	run, err := results.OpenRun(dir)
	if err != nil || run.Manifest.Incident == nil {
		return run, err
	}
	if _, err := results.Judge(dir); err != nil {
		return nil, err
	}
	return results.OpenRun(dir)
}

func entries(files map[string]content) (all []Entry) {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		all = append(all, Entry{name, len(files[name].data), files[name].remark})
	}
	return all
}

// compress writes the zip file. It refuses one that Open would refuse.
func compress(files map[string]content, date time.Time) ([]byte, error) {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, e := range entries(files) {
		header := &zip.FileHeader{Name: e.Name, Method: zip.Deflate, Modified: date.UTC()}
		header.SetMode(files[e.Name].mode())
		w, err := z.CreateHeader(header)
		if err == nil {
			_, err = w.Write(files[e.Name].data)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := z.Close(); err != nil {
		return nil, err
	}
	if b.Len() > int(maxPacked) {
		return nil, input.TooLarge(maxPacked)
	}
	_, err := unzip(b.Bytes())
	return b.Bytes(), err
}
