// Package results reads and writes the directory of a run: its layout, manifest and verdict.
//
//	results/runs/20261129-201501-3f2a/            one call of chaos run
//	  result.json                                 the kind, subject and answer, and whether it is complete
//	  summary.json                                the results: canary, controls, every run
//	  shard.json                                  for a shard only: its number and the whole plan
//	  sweep.json                                  for a sweep over seeds only, instead of all other files
//	  single.pause-after-acquire/fence/t1.2/      the second try of t1, after the machine disturbed the first
//	  single.pause-after-acquire/fence/t1/        one run
//	    manifest.json   what was run, with which versions and options
//	    scenario.yaml   the scenario as it was read
//	    history.jsonl.gz  the events; during the run and in old results, the name is history.jsonl
//	    verdict.json    the verdict
//	    report.html     the page of the run
//	    porcupine-*.html  the part of the history that Porcupine finds illegal
//	    logs/           logs of the hosts and servers
package results

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/redact"
)

// The files of a run.
const (
	ManifestFile = "manifest.json"
	ScenarioFile = "scenario.yaml"
	HistoryFile  = "history.jsonl"
	VerdictFile  = "verdict.json"
	SummaryFile  = "summary.json"
	SweepFile    = "sweep.json"
	ShardFile    = "shard.json"
	LogsDir      = "logs"
)

// HistoryPath returns the path of the history in the directory of a run. The file may be
// compressed.
func HistoryPath(dir string) string {
	path := filepath.Join(dir, HistoryFile)
	if _, err := os.Lstat(path + history.Packed); err == nil {
		if _, err := os.Lstat(path); notExist(err) {
			return path + history.Packed
		}
	}
	return path
}

// DefaultRoot is the default directory for the results of all calls.
const DefaultRoot = "results/runs"

// NewBatch creates the directory for the results of one call. The directory counts as in use until this process ends.
func NewBatch(root string, now time.Time) (string, error) {
	if err := os.MkdirAll(root, 0o755); err != nil {
		return "", fmt.Errorf("results directory: %w", err)
	}
	dir, err := os.MkdirTemp(root, now.Format("20060102-150405")+"-*")
	if err != nil {
		return "", fmt.Errorf("results directory: %w", err)
	}
	markInUse(dir)
	redact.KeepIn(dir)
	return dir, os.Chmod(dir, 0o755)
}

// Key identifies a try of a run within a batch.
type Key struct {
	Scenario string `json:"scenario"`
	Guard    string `json:"guard"`
	// Control is set if this is the control: the same run without its faults.
	Control bool `json:"control,omitempty"`
	Trial   int  `json:"trial"` // from 1
	// Try is 0 for the first try. If the machine disturbs a try, the next one gets the number 2 or
	// more.
	Try int `json:"try,omitempty"`
}

// First returns the key of the first try of the run.
func (k Key) First() Key {
	k.Try = 0
	return k
}

// Next returns the key of the next try of the run.
func (k Key) Next() Key {
	k.Try = max(k.Try, 1) + 1
	return k
}

// Path returns the directory of the run within its batch.
func (k Key) Path() string {
	guard := k.Guard
	if k.Control {
		guard += "+control"
	}
	trial := fmt.Sprintf("t%d", k.Trial)
	if k.Try > 0 {
		trial += fmt.Sprintf(".%d", k.Try)
	}
	return filepath.Join(strings.ReplaceAll(k.Scenario, "/", "."), guard, trial)
}

func (k Key) String() string {
	s := k.Scenario + " guard " + k.Guard
	if k.Control {
		s += " control"
	}
	if k.Trial > 1 {
		s += fmt.Sprintf(" trial %d", k.Trial)
	}
	if k.Try > 0 {
		s += fmt.Sprintf(" try %d", k.Try)
	}
	return s
}

// Create creates the directory of a run and its subdirectory for logs.
func Create(batch string, k Key) (string, error) {
	dir := filepath.Join(batch, k.Path())
	if err := os.MkdirAll(filepath.Join(dir, LogsDir), 0o755); err != nil {
		return "", fmt.Errorf("run directory: %w", err)
	}
	return dir, nil
}

// Save writes v atomically as JSON.
func Save(dir, name string, v any) error {
	b, err := json.MarshalIndent(v, "", "\t")
	if err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	return SaveBytes(dir, name, append(b, '\n'))
}

// SaveWritten saves all that write writes, or nothing if write fails.
func SaveWritten(dir, name string, write func(io.Writer) error) error {
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return err
	}
	return SaveBytes(dir, name, b.Bytes())
}

// SaveBytes writes a file atomically. It does not follow an existing symbolic link.
func SaveBytes(dir, name string, b []byte) error {
	f, err := os.CreateTemp(dir, name+".*.tmp")
	if err != nil {
		return err
	}
	_, err = f.Write(b)
	if err = errors.Join(err, f.Chmod(0o644), f.Close()); err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return os.Rename(f.Name(), filepath.Join(dir, name))
}

// FileError is the error for a file of a run that cannot be used.
type FileError struct {
	Path string
	Err  error
}

func (e *FileError) Error() string { return fmt.Sprintf("%s: %v", e.Path, e.Err) }

func (e *FileError) Unwrap() error { return e.Err }

// Regular returns an error if path is not a regular file. Reading any other kind of file, such as a
// pipe, may never end.
func Regular(path string) error {
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		return &FileError{path, input.ErrIrregular}
	}
	return err
}

// inBrowser is set in the playground, which has no files. It keeps their readers out of the download.
const inBrowser = runtime.GOOS == "js"

// Load reads one of the JSON files of a run. The error is a *FileError if the file exists but
// cannot be used.
func Load(dir, name string, v any) error {
	if inBrowser {
		return errors.ErrUnsupported
	}
	RecallSent(dir)
	path := filepath.Join(dir, name)
	if err := Regular(path); err != nil {
		return err
	}
	b, err := input.Result.ReadFile(path)
	if errors.Is(err, input.TooLarge(input.Result)) {
		return &FileError{path, input.TooLarge(input.Result)}
	}
	if err != nil {
		return err
	}
	if err := input.JSON(b, v); err != nil {
		return &FileError{path, err}
	}
	return nil
}

// Runs finds the run directories at or below path, in order. A run directory has a manifest. It is
// an error if there is none.
func Runs(path string) ([]string, error) {
	dirs, err := dirsWith(path, ManifestFile)
	if err != nil {
		return nil, err
	}
	if len(dirs) == 0 {
		return nil, fmt.Errorf("%s has no runs (no %s)", path, ManifestFile)
	}
	return dirs, nil
}

// dirsWith finds the directories at or below path that contain a file of this name.
func dirsWith(path, name string) ([]string, error) {
	var dirs []string
	err := filepath.WalkDir(path, func(p string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && d.Name() == name {
			dirs = append(dirs, filepath.Dir(p))
		}
		return err
	})
	return dirs, err
}

// notExist reports whether err means that a file does not exist.
func notExist(err error) bool { return errors.Is(err, fs.ErrNotExist) }
