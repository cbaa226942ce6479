// Package bugs reads the record of known bugs of published lock libraries, and says which ones a version has.
package bugs

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/goccy/go-yaml"

	"lockchaos/internal/engine/libraries"
	embedded "lockchaos/libraries"
)

// Bug is one file of the record. Its keys follow https://ossf.github.io/osv-schema/.
type Bug struct {
	ID         string // x_lockchaos-LIBRARY-NAME, for the file LIBRARY/bugs/NAME.yaml
	Modified   time.Time
	Summary    string
	Details    string // what happens, and its cause
	Affected   []Affected
	References []struct{ Type, URL string }
	Own        `yaml:"database_specific"`

	Library libraries.Library `yaml:"-"`
	File    string            `yaml:"-"` // in the repository
}

// Affected names the versions of a package that have a bug.
type Affected struct {
	Package struct{ Ecosystem, Name string }
	// Versions are those on which we saw the bug.
	Versions []string
	// Ranges are inferred from the source and the history of the library. Without them, nothing is
	// known about other versions.
	Ranges []struct {
		Type   string
		Events []event
	}
}

// event begins or ends a range. Limit is the first version of a branch that does not have the bug, and no fix.
type event struct{ Introduced, Fixed, Limit string }

func (e event) version() string { return e.Introduced + e.Fixed + e.Limit }

// Own has the keys that the OSV schema lacks.
type Own struct {
	Kind       string // bug, or limit if the library documents the behaviour
	Documented string // for a limit: what the documentation says
	Condition  string // what must be true of the user's set-up; it completes "only if"
	Needs      Need   // the condition, if a program can rule it out

	Evidence Evidence
	Passes   []string // NAME@VERSION of each library that we ran without seeing the bug
	Form     string   // the value of the option kind
	Also     []string // further forms that have the bug
	Server   string   // the server that has the behaviour, if the package is only its client
	With     string   // the servers and clients of our runs, unless it is one Redis

	// A bug with the evidence Replay has at least one of these three. The record replays the first that it has.
	Schedule string // ./NAME.schedule.json beside the bug, with the keys options and search of a manifest
	Scenario string // a built-in name, a file of the repository, or ./FILE beside the bug
	Search   bool   // explore finds it with one deviation

	Lock    string            // a built-in lock, if not NAME@VERSION; "none" if the scenario names its own host
	Flags   []string          // further flags of the command
	Finding string            // the kind of finding that shows the bug
	Blame   string            // of that finding, if the fixed version has the same kind with another blame
	Event   map[string]string // fields of an event that the history must also have, if the finding has other causes, too
	Rate    string            // how often the command has shown it, if we counted

	Shows []string // the name that a search gives to its wrong step; few entries have two
	Nodes int      // the number of nodes that explore needs for that, if not the usual one
	// SearchFlags are further flags that explore needs for that. A default search may then miss the bug.
	SearchFlags []string `yaml:"search_flags"`

	Workaround string
	Setting    string // the part of Workaround that a footnote has room for
	// ShortTimeout is set if the workaround shortens a timeout, which would harm the other users of a shared client.
	ShortTimeout bool   `yaml:"short_timeout"`
	Option       string // a value of --option that stands for the workaround; half-lease is half of the TTL
	Change       string // what the library could do
	Notes        string // Markdown that is too long for the page
}

// Need is a condition that the code of a lock, or the set-up of a search, can rule out.
type Need string

// The needs.
const (
	Retries   Need = "retries"    // the client repeats a command after an error
	ZeroTTL   Need = "zero-ttl"   // the lock has a TTL of 0
	EvenNodes Need = "even-nodes" // the number of nodes is even
)

// Evidence says how sure we are of a bug.
type Evidence string

// The kinds of evidence.
const (
	Replay      Evidence = "replay"      // a command of chaos shows it
	Program     Evidence = "program"     // a small program showed it, but no command of chaos does
	Unconfirmed Evidence = "unconfirmed" // it was seen in a trial, and nothing in the repository shows it
)

// All returns the bugs, sorted by library and name.
var All = sync.OnceValue(func() []*Bug {
	all, err := read(embedded.Bugs)
	if err != nil {
		panic(err) // the files are part of the program
	}
	return all
})

func read(dir fs.FS) (all []*Bug, err error) {
	for _, l := range libraries.All() {
		files, _ := fs.Glob(dir, l.Name+"/bugs/*.yaml") // the pattern is well formed
		for _, file := range files {
			if strings.HasSuffix(file, ".scenario.yaml") {
				continue
			}
			b := &Bug{}
			text, err := fs.ReadFile(dir, file)
			if err == nil {
				err = yaml.UnmarshalWithOptions(text, b, yaml.Strict())
			}
			b.Library, b.File = l, "libraries/"+file
			if err == nil {
				err = b.check()
			}
			if err != nil {
				return nil, fmt.Errorf("%s: %w", b.File, err)
			}
			all = append(all, b)
		}
	}
	return all, nil
}

// Name returns the name of the bug within its library.
func (b *Bug) Name() string { return strings.TrimSuffix(path.Base(b.File), ".yaml") }

// FullName returns LIBRARY/BUG, as results and answers have it.
func (b *Bug) FullName() string { return b.Library.Name + "/" + b.Name() }

// Seen returns the lock on which we saw the bug, as the flag --lock takes it. It is "" if the scenario
// names its own host.
func (b *Bug) Seen() string {
	if b.Lock == "none" {
		return ""
	}
	return cmp.Or(b.Lock, b.Library.Name+"@"+b.Affected[0].Versions[0])
}

func (b *Bug) check() error {
	id := "x_lockchaos-" + b.Library.Name + "-" + b.Name()
	incomplete := b.Modified.IsZero() || b.Summary == "" || b.Details == "" || len(b.Affected) == 0 || len(b.Affected[0].Versions) == 0
	switch {
	case b.ID != id:
		return fmt.Errorf("id %q: expected %s", b.ID, id)
	case incomplete:
		return errors.New("a bug needs the keys modified, summary, details and affected, with a version that we ran")
	case slices.ContainsFunc(b.Also, func(form string) bool { return b.Form == "" || !slices.Contains(b.Library.Forms(), form) }):
		return fmt.Errorf("also %q: expected a form, and further ones of %s", b.Also, strings.Join(b.Library.Forms(), ", "))
	case b.Form != "" && !slices.Contains(b.Library.Forms(), b.Form):
		return fmt.Errorf("form %q: expected one of %s", b.Form, strings.Join(b.Library.Forms(), ", "))
	case !strings.Contains(b.Workaround, b.Setting):
		return fmt.Errorf("setting %q: expected a part of the workaround", b.Setting)
	}
	for _, a := range b.Affected {
		if err := a.check(); err != nil {
			return err
		}
	}
	return errors.Join(b.checkEvidence(), b.checkKind(), b.checkPasses())
}

func (b *Bug) checkEvidence() error {
	hasProof := b.Scenario != "" || b.Schedule != "" || b.Search
	switch {
	case !slices.Contains([]Evidence{Replay, Program, Unconfirmed}, b.Evidence):
		return fmt.Errorf("evidence %q: expected replay, program or unconfirmed", b.Evidence)
	case b.Evidence == Replay && (!hasProof || b.Finding == ""):
		return errors.New("the evidence replay needs a finding, and one of scenario, schedule and search")
	case b.Evidence != Replay && hasProof:
		return fmt.Errorf("evidence %s: a bug with a scenario, a schedule or a search has the evidence replay", b.Evidence)
	}
	return nil
}

func (b *Bug) checkKind() error {
	switch {
	case b.Kind != "bug" && !b.IsLimit():
		return fmt.Errorf("kind %q: expected bug or limit", b.Kind)
	case b.IsLimit() != (b.Documented != ""):
		return errors.New("a limit needs the key documented, and a bug does not have it")
	case b.Needs != "" && (b.Condition == "" || !slices.Contains([]Need{Retries, ZeroTTL, EvenNodes}, b.Needs)):
		return fmt.Errorf("needs %q: expected retries, zero-ttl or even-nodes, with a condition", b.Needs)
	}
	return nil
}

// IsLimit reports whether the entry is a documented limit, and so no bug.
func (b *Bug) IsLimit() bool { return b.Kind == "limit" }

func (b *Bug) checkPasses() error {
	for _, lock := range b.Passes {
		name, version, _ := strings.Cut(lock, "@")
		known := slices.ContainsFunc(libraries.All(), func(l libraries.Library) bool { return l.Name == name })
		if !known || version == "" {
			return fmt.Errorf("passes %q: expected NAME@VERSION with the name of a library", lock)
		}
		if name == b.Library.Name && b.Affected[0].reach(version) >= Inferred {
			return fmt.Errorf("passes %s: this version is listed as affected, too", lock)
		}
	}
	return nil
}

// InForm reports whether a form of the lock may have the bug.
func (b *Bug) InForm(form string) bool {
	return b.Form == "" && !b.Library.IsElection(form) || b.Form == form || slices.Contains(b.Also, form)
}
