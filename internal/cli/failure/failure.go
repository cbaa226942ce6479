// Package failure packs one saved run into a zip file for somebody else, and unpacks such a file.
//
//	failure.json   the format, its version, and the list of contents
//	report.md      a report for an issue tracker
//	run/           manifest, scenario, history and verdict
//	               or, for chaos app, its report.json with the failing step
//	host/          the files that the sender has named with --include
package failure

import (
	"encoding/json"
	"slices"

	"lockchaos/internal/commands/app"
	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/input"
)

// Extension ends the name of a failure file.
const Extension = ".zip"

const (
	format  = "lockchaos-failure"
	version = 2 // version 1 had the code of an adapter, and the values that did not look secret

	indexFile  = "failure.json"
	reportFile = "report.md"
	runFolder  = "run"
	hostFolder = "host"
)

// The limits of a failure file.
const (
	maxPacked   input.Limit = 64 << 20
	maxUnpacked input.Limit = 256 << 20
	maxFiles                = 10_000 // and as many folders
	maxDepth                = 32     // parts of one name
	maxName                 = 1024   // bytes
	maxPart                 = 255    // bytes, as file systems allow
)

var runFiles = []string{results.ManifestFile, results.ScenarioFile, results.HistoryFile, results.VerdictFile, app.File}

// index is failure.json. Only people read its list of files, because a stranger can write anything there.
type index struct {
	Format  string  `json:"format"`
	Version int     `json:"version"`
	Files   []Entry `json:"files"`
	// Kind is set only for the result of chaos app, which has no run.
	Kind results.Kind `json:"kind,omitempty"`
	// Commit is that of the sender's repository. Dirty is set if the adapter may have differed from it.
	Commit string `json:"commit,omitempty"`
	Dirty  bool   `json:"dirty"`
	// Folder leads from the top of the project to the folder in which the adapter ran. Run and Include lead from there
	// to the run and to the files of --include.
	Folder  string   `json:"folder,omitempty"`
	Run     string   `json:"run,omitempty"`
	Include []string `json:"include,omitempty"`
	// LeftOut names what the host needs from the receiver's project. PythonPath has the folders of its modules.
	LeftOut    []string `json:"left_out,omitempty"`
	PythonPath []string `json:"python_path,omitempty"`
	GoBuild    *goBuild `json:"go_build,omitempty"`
}

// Entry is one file inside a failure file.
type Entry struct {
	Name   string `json:"name"`
	Size   int    `json:"size"`
	Remark string `json:"remark,omitempty"`
}

// IsOurs reports whether the command of a host runs only a built-in host or a library of the catalogue.
func IsOurs(command []string) bool {
	if len(command) == 0 {
		return true
	}
	library, _ := libraries.OfCommand(command) // a wrong library is not ours
	return library != nil || slices.ContainsFunc(kits.All(), func(h kits.Host) bool { return slices.Equal(h.Command(), command) })
}

// lock is the part of a manifest's options that names the host, in a scenario or in a search.
type lock struct {
	Command  []string
	Settings map[string]any
	Options  map[string]any
}

func lockOf(m *results.Manifest) (lock, error) {
	var options struct{ Lock, Subject lock }
	err := json.Unmarshal(m.Options, &options)
	if m.Search != nil {
		return options.Subject, err
	}
	return options.Lock, err
}

// keysOf returns the keys that the manifest names for its lock.
func keysOf(m *results.Manifest) []string {
	var options struct {
		Lock, Subject struct {
			Key   string
			Fixed []string `json:"fixed_keys"`
		}
	}
	_ = json.Unmarshal(m.Options, &options) // the replay reports wrong options
	return append(options.Subject.Fixed, options.Subject.Key, options.Lock.Key)
}

// Command returns the command of the host of a saved run, or nil.
func Command(m *results.Manifest) []string {
	l, _ := lockOf(m) // the replay reports wrong options
	return l.Command
}
