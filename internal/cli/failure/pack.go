package failure

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/report"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/redact"
)

// Packed is a failure file in memory.
type Packed struct {
	Zip   []byte
	Files []Entry
	// Notes say what the receiver needs, and what was left out.
	Notes []string
}

// Extras are the parts of a failure file that the sender has to ask for.
type Extras struct {
	// Include names files and folders of the adapter.
	Include []string
	// Values keeps the values of its flags, variables and settings.
	Values bool
}

// Pack packs the run in dir for a file with this name. If about is not nil, the file tells only of that incident.
func Pack(ctx context.Context, dir, name string, extras Extras, about *results.Incident) (*Packed, error) {
	run, err := results.OpenRun(dir)
	if err != nil {
		return nil, err
	}
	was, err := lockOf(run.Manifest)
	if err != nil {
		return nil, fmt.Errorf("%s: options: %w", filepath.Join(dir, results.ManifestFile), err)
	}
	isAdapter := redact.IsAdapter(was.Command)
	if !isAdapter && extras.Include != nil {
		return nil, errors.New("--include needs an adapter of your own, but this lock comes with chaos")
	}
	project, err := projectOf(ctx, run.Manifest, dir, was.Command)
	if err != nil {
		return nil, err
	}
	files := map[string]content{}
	in := &included{project: project, ran: run.Manifest.Started, files: files}
	if err := in.addAll(extras.Include); err != nil {
		return nil, fmt.Errorf("--include %w", err)
	}
	x, now, p := index{}, was, &Packed{}
	if !extras.Values {
		now = was.redacted()
		redact.LearnJSON(run.Manifest.Options)
	}
	if isAdapter {
		x, now.Command = project.describe(ctx, dir, was.Command), project.portable(now.Command)
		x.Include = in.named
		if renamer(run.Manifest, was.Command)(x.Run) != x.Run { // an earlier release has put values into the path
			x.Run = ""
		}
		p.Notes = notes(x, now, in)
	}
	if err := addRun(files, dir, scrubber(run.Manifest, was, now, project.root), about, project.built.versions, extras.Values); err != nil {
		return nil, err
	}
	if err := addReport(files, "chaos replay "+program.Quote(name)); err != nil {
		return nil, fmt.Errorf("%s cannot be packed: %w", dir, err)
	}
	p.Files = entries(files)
	x.Format, x.Version, x.Files = format, version, p.Files
	list, _ := json.MarshalIndent(x, "", "\t") // texts and numbers always have a JSON form
	files[indexFile] = content{data: append(list, '\n')}
	p.Zip, err = compress(files, run.Manifest.Started)
	return p, err
}

// notes tell the sender what the file lacks, and what the receiver needs.
func notes(x index, l lock, in *included) (all []string) {
	for _, line := range in.skipped {
		all = append(all, "NOT packed: "+oneLine(line))
	}
	all = append(all, "A replay starts your adapter with: "+program.Line(l.Command))
	if _, n := l.variables(); n > 0 {
		all = append(all, "The file lacks "+plural.Count(n, "value")+" of your adapter, so a replay needs --value. To pack the values, add --show-values.")
	}
	switch {
	case x.Include != nil:
		all = append(all, "The files of --include are packed as they are. Read them before you publish them.")
	case x.Commit == "" || x.Dirty:
		all = append(all, "The failure file does not contain your code, and some of that code is uncommitted. Commit it and run the test again, or add --include with its files or folders.")
	default:
		all = append(all, "The failure file does not contain your code. A replay needs a clone with the commit "+x.Commit+".")
	}
	if binary, err := os.Stat(in.built.file); err == nil && binary.ModTime().After(in.ran) {
		all = append(all, "The adapter was built again after the run, so the versions in this file may not be those of the run.")
	}
	return all
}

func addRun(files map[string]content, dir string, w rewriter, about *results.Incident, versions []string, hasValues bool) error {
	// redact learns from the history and the manifest what the later files may quote.
	for _, name := range []string{results.HistoryFile, results.ManifestFile, results.ScenarioFile, results.VerdictFile} {
		data, err := ReadRunFile(dir, name, maxUnpacked)
		if errors.Is(err, fs.ErrNotExist) && name == results.ScenarioFile { // a schedule has none
			continue
		}
		if err == nil && name == results.ManifestFile && (about != nil || versions != nil) {
			data, err = amended(data, about, versions)
		}
		if err == nil && hasValues {
			data = []byte(redact.Unmarked(string(data)))
		} else if err == nil {
			data, err = redact.File(name, data)
		}
		if err == nil {
			data, err = w.file(name, data)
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
	err = report.View{Format: "markdown"}.Write(&b, report.NewDigest([]*results.Saved{run}))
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
