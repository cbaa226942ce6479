// Package resultstore reads the saved result of any command into one shape, results.Result. No other code needs to
// know which files a kind has. To add a kind, list it in table.go.
package resultstore

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"time"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/page"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/redact"
)

func described[T any, P interface {
	*T
	Describe() *results.Result
}](text []byte) (*results.Result, error) {
	var saved T
	if err := input.JSON(text, &saved); err != nil {
		return nil, err
	}
	return P(&saved).Describe(), nil
}

// Open reads the result in a folder, see Read.
func Open(dir string) *results.Result {
	results.RecallSent(dir) // it may be a part of a suite
	r := Read(os.DirFS(dir), ".")
	r.LiesIn(dir)
	return r
}

// Read reads the result in a folder of fsys. A result that is missing or damaged is incomplete, and its gap
// says why. Read follows no link to a file.
func Read(fsys fs.FS, dir string) *results.Result {
	call, err := readCall(fsys, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return readWithoutCall(fsys, dir)
	}
	if err != nil {
		r := readWithoutCall(fsys, dir)
		r.Gap, r.Unended = "", false
		r.Lacks(Unreadable(results.ResultFile, err))
		return r
	}
	return withData(fsys, dir, *call)
}

// partName matches the names that a suite file allows, so the folder of a part lies within its suite.
var partName = regexp.MustCompile(`^[a-z0-9][a-z0-9-]*$`)

func readCall(fsys fs.FS, dir string) (*results.Result, error) {
	if sent, err := ReadFile(fsys, path.Join(dir, redact.SentFile)); err == nil {
		redact.Recall(sent)
	}
	text, err := ReadFile(fsys, path.Join(dir, results.ResultFile))
	if err != nil {
		return nil, err
	}
	var call results.Result
	if err := input.JSON(text, &call); err != nil {
		return nil, err
	}
	if call.Format != results.ResultFormat || call.Version != results.ResultVersion {
		return nil, fmt.Errorf("format %q version %d, expected %s version %d", call.Format, call.Version, results.ResultFormat, results.ResultVersion)
	}
	if Of(call.Kind).Kind == "" {
		return nil, fmt.Errorf("unknown kind %q", call.Kind)
	}
	for i, p := range slices.Concat(call.Parts, call.Elsewhere) {
		if p == nil || Of(p.Kind).Kind == "" || !partName.MatchString(p.Name) {
			return nil, fmt.Errorf("part %d has no valid kind or name", i+1)
		}
	}
	upgradeGap(&call)
	return &call, nil
}

// withData completes what a call has recorded about itself. The worse of the record and the data counts.
func withData(fsys fs.FS, dir string, call results.Result) *results.Result {
	r := &call
	r.Lock = redact.Lock(r.Lock)
	if r.Parts != nil || r.Elsewhere != nil {
		r.Parts, r.Page = append([]*results.Result{}, r.Parts...), page.File
		for i, planned := range r.Parts {
			r.Parts[i] = readPart(fsys, path.Join(dir, planned.Folder()), planned)
		}
		r.Join()
		return settled(r)
	}
	data := Of(r.Kind).readIn(fsys, dir)
	r.Answer, r.Page, r.Checks = data.Answer, data.Page, data.Checks
	r.Year, r.Details = data.Year, data.Details
	r.EndsWith(data.ExitCode)
	if !data.Complete {
		r.Lacks(data.Gap)
	}
	renameLocks(r)
	return settled(r)
}

func readPart(fsys fs.FS, dir string, planned *results.Result) *results.Result {
	call, err := readCall(fsys, dir)
	if err != nil {
		r := &results.Result{Kind: planned.Kind, Name: planned.Name, Shard: planned.Shard, Call: planned.Call}
		r.Lacks(Unreadable(results.ResultFile, err))
		return settled(r)
	}
	call.Kind, call.Name = planned.Kind, planned.Name
	call.Parts, call.Elsewhere = nil, nil
	return withData(fsys, dir, *call)
}

func readWithoutCall(fsys fs.FS, dir string) *results.Result {
	for _, x := range table {
		if _, err := fs.Lstat(fsys, path.Join(dir, x.File)); !errors.Is(err, fs.ErrNotExist) {
			return settled(x.readIn(fsys, dir))
		}
	}
	r := &results.Result{}
	lacksEnd(r)
	return settled(r)
}

func (x Traits) readIn(fsys fs.FS, dir string) *results.Result {
	var r *results.Result
	text, err := ReadFile(fsys, path.Join(dir, x.File))
	if err == nil {
		r, err = x.read(text)
	}
	if err != nil {
		r = &results.Result{}
		r.Lacks(Unreadable(x.File, err))
	}
	r.Kind = x.Kind
	return r
}

// settled makes the exit code agree with the rest of a result.
func settled(r *results.Result) *results.Result {
	if r.ExitCode == results.ExitExpected && r.Count(results.Failed) > 0 {
		r.EndsWith(results.ExitUnexpected)
	}
	if !r.Complete {
		lacksEnd(r)
	}
	r.Answer = cmp.Or(r.Answer, "No answer.")
	return r
}

// ReadFile reads a file of a result, unless it is a link or too large.
func ReadFile(fsys fs.FS, name string) ([]byte, error) {
	info, err := fs.Lstat(fsys, name)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, input.ErrIrregular
	}
	f, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return input.Result.Read(f)
}

// Unreadable describes the error of a file without its path, because pages show it.
func Unreadable(file string, err error) string {
	if errors.Is(err, fs.ErrNotExist) {
		return file + " is missing"
	}
	if p, ok := errors.AsType[*fs.PathError](err); ok {
		err = p.Err
	}
	return file + " cannot be read: " + err.Error()
}

// lacksEnd marks a result as incomplete because its call has not ended. An earlier reason stays.
func lacksEnd(r *results.Result) {
	r.Unended = r.Unended || r.Gap == ""
	r.Lacks("it has not ended: it is still running, or was killed")
}

// Begin records in r.Dir that a call has begun. Until End, its result is incomplete.
func Begin(r *results.Result) error {
	if r.Started.IsZero() {
		r.Started = time.Now()
	}
	call := *r
	call.Gap, call.GapInPart = "", false
	lacksEnd(&call)
	return save(&call)
}

// End records the end of a call that Begin has recorded, and returns its result. A gap that is not empty says
// why the call ended early.
func End(begun *results.Result, exitCode int, gap string) (*results.Result, error) {
	call := *begun
	call.Complete, call.Gap, call.ExitCode = gap == "", gap, results.ExitExpected
	call.Unended, call.GapInPart = false, false
	call.EndsWith(exitCode)
	r := withData(os.DirFS(call.Dir), ".", call)
	r.LiesIn(call.Dir)
	return r, save(r)
}

func save(r *results.Result) error {
	call := withoutChecks(r)
	call.Format, call.Version = results.ResultFormat, results.ResultVersion
	return results.Save(r.Dir, results.ResultFile, call)
}

func withoutChecks(r *results.Result) *results.Result {
	short := *r
	short.Checks, short.Year, short.Parts = nil, nil, nil
	for _, p := range r.Parts {
		short.Parts = append(short.Parts, withoutChecks(p))
	}
	return &short
}
