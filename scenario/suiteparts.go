package scenario

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"

	"lockchaos/locks"
)

// Search is a call of chaos explore in a suite. Each key but name and version_from stands for the flag of that name.
type Search struct {
	// The name of its folder and its line in the trend. The default is the lock without its version.
	Name string `yaml:"name"`
	// A lock system, a library as NAME@VERSION, or the command of a host.
	Lock string `yaml:"lock"`
	// A folder or a manifest of your repository, relative to the suite. The library of lock gets the version that
	// it names.
	VersionFrom string `yaml:"version_from"`
	// Options of the lock, such as {kind: fair}.
	Options map[string]any `yaml:"options"`
	// local or sim. The default is sim for a built-in lock system, and otherwise local. The flag --on of run does
	// not change it.
	On string `yaml:"on"`
	// Independent Redis nodes: 1 to 5, or postgres.
	Layout Layout `yaml:"nodes"`
	Nodes  *int   `yaml:"-"` // Layout as a number, or nil
	// The only node has a replica, which lags or takes over.
	Replica bool `yaml:"replica"`
	// Hosts that contend from the start (2).
	Hosts *int `yaml:"hosts"`
	// virtual or real. The default is virtual on real servers, where that works.
	Clock string `yaml:"clock"`
	// The length of a lease. The default is that of a library by name, or else 1s.
	TTL *locks.Duration `yaml:"ttl"`
	// The most faults in one schedule. Set it, so that each night tries the same schedules.
	Depth *int `yaml:"depth"`
	// A time limit. A search that reaches it before its verdict is incomplete.
	For *locks.Duration `yaml:"for"`
	// After a bug, also try schedules with more faults.
	KeepGoing bool `yaml:"keep_going"`
	// Try only these test programs and faults.
	Only []string `yaml:"only"`
	// A file with the bugs or causes that do not fail the search, relative to the suite.
	Accept string `yaml:"accept"`
}

// Comparison is a call of chaos versus in a suite. Each key but name stands for the flag of that name.
type Comparison struct {
	// The name of its folder and its line in the trend (locks).
	Name string `yaml:"name"`
	// The columns, each with its settings, such as sentinel:hardened. The file of config= is relative to the suite.
	Locks []string `yaml:"locks"`
	// local or sim. The default is the flag --on of run.
	On string `yaml:"on"`
	// The length of a lease (3s).
	TTL *locks.Duration `yaml:"ttl"`
	// How long a host works under the lock (50ms).
	Work *locks.Duration `yaml:"work"`
	// Hosts that want the lock (3).
	Hosts *int `yaml:"hosts"`
	// The work under the lock (counter).
	Workload string `yaml:"workload"`
	// How often Redis syncs its file: none, everysec or always (none for a plain built-in lock, else everysec).
	Persistence string `yaml:"persistence"`
	// How long the master must be silent before the Sentinels replace it (1s).
	DownAfter *locks.Duration `yaml:"down_after"`
	// Simulated runs for each cell with the fault at a random moment (10).
	Seeds *int `yaml:"seeds"`
}

// HammerCall is a call of chaos hammer in a suite. Each key but name stands for the flag of that name.
type HammerCall struct {
	// The name of its folder and its line in the trend (locks).
	Name string `yaml:"name"`
	// The locks, each with its settings (single, sentinel and redlock).
	Locks []string `yaml:"locks"`
	// local or sim. The default is the flag --on of run.
	On string `yaml:"on"`
	// How long the workers work. The default has room for two faults of each kind.
	For *locks.Duration `yaml:"for"`
	// Workers that want the lock (5).
	Workers *int `yaml:"workers"`
	// The length of a lease (1s).
	TTL *locks.Duration `yaml:"ttl"`
	// How long a worker works under the lock: a time, or a range such as 0s-2s (50ms).
	Work string `yaml:"work"`
	// How long a worker rests after a release (100ms).
	Rest *locks.Duration `yaml:"rest"`
	// The seed of the faults. The default is the flag --seed of run.
	Seed *int64 `yaml:"seed"`
	// The kinds of fault, such as [pause, crash].
	Faults []string `yaml:"faults"`
	// The time from the start of one fault to the next.
	Every *locks.Duration `yaml:"every"`
	// The guards of each lock, such as [none, version].
	Guard []string `yaml:"guard"`
	// The work under the lock (counter).
	Workload string `yaml:"workload"`
	// How often Redis syncs its file: none, everysec or always. The default is none, and everysec for hardened locks and libraries.
	Persistence string `yaml:"persistence"`
	// How long the master must be silent before the Sentinels replace it (1s).
	DownAfter *locks.Duration `yaml:"down_after"`
	// A file with the mistakes that do not fail the hammer, relative to the suite.
	Accept string `yaml:"accept"`
}

// HasParts reports whether the suite has more than scenarios.
func (s *Suite) HasParts() bool { return len(s.Searches)+len(s.Comparisons)+len(s.Hammers) > 0 }

// Beside returns the path of a file that the suite names.
func (s *Suite) Beside(file string) string {
	if filepath.IsAbs(file) {
		return file
	}
	return filepath.Join(filepath.Dir(s.file), file)
}

// ErrorAt returns an error with the line of a value in the suite, such as searches[0].depth.
func (s *Suite) ErrorAt(path, message string) error { return s.at(&problem{path, message}) }

var partName = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,79}$`)

func positive[T int | locks.Duration](path string, value *T) *problem {
	if value == nil || *value > 0 {
		return nil
	}
	return &problem{path, fmt.Sprintf("%v: expected more than 0", *value)}
}

// validateParts checks what the commands cannot tell from a missing key.
func (s *Suite) validateParts() (ps []*problem) {
	named := func(path, name string) *problem {
		return must(name == "" || partName.MatchString(name), path+".name", "%q, expected at most 80 small letters, digits and -", name)
	}
	for i, x := range s.Searches {
		path := fmt.Sprintf("searches[%d]", i)
		if n, err := strconv.Atoi(string(x.Layout)); err == nil {
			s.Searches[i].Nodes = &n
		}
		ps = append(ps, first(
			must(x.Lock != "", path, "no lock given, expected a key such as lock: redis-py@8.2.1"),
			named(path, x.Name),
			must(x.Only == nil || len(x.Only) > 0, path+".only", "an empty list, expected test programs or faults"),
			positive(path+".nodes", s.Searches[i].Nodes), positive(path+".hosts", x.Hosts), positive(path+".depth", x.Depth),
			positive(path+".ttl", x.TTL), positive(path+".for", x.For),
		))
	}
	for i, x := range s.Comparisons {
		path := fmt.Sprintf("comparisons[%d]", i)
		ps = append(ps, first(
			must(len(x.Locks) > 0, path, "no locks given, expected a key such as locks: [single, redlock]"),
			named(path, x.Name),
			must(x.On == "" || x.On == Local || x.On == Simulation, path+".on", "%q, expected local or sim", x.On),
		))
	}
	for i, x := range s.Hammers {
		path := fmt.Sprintf("hammers[%d]", i)
		filled := func(key string, list []string) *problem {
			return must(list == nil || len(list) > 0, path+"."+key, "an empty list, expected names, or no such key")
		}
		ps = append(ps, first(
			named(path, x.Name), filled("locks", x.Locks), filled("faults", x.Faults), filled("guard", x.Guard),
			must(x.On == "" || x.On == Local || x.On == Simulation, path+".on", "%q, expected local or sim", x.On),
			positive(path+".for", x.For), positive(path+".ttl", x.TTL), positive(path+".down_after", x.DownAfter),
		))
	}
	return ps
}
