package results

import (
	"encoding/json"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/chain"
	"lockchaos/internal/engine/scenario"
)

// Manifest records everything that is needed to repeat a run and to judge it.
type Manifest struct {
	Version int    `json:"version"`
	Run     string `json:"run"` // the path of the run within the results
	Key

	World   string    `json:"world"`
	Seed    int64     `json:"seed"`
	Started time.Time `json:"started"`
	// Ended is absent if the harness ended before the run did.
	Ended *time.Time `json:"ended,omitempty"`
	// Error is the error that stopped the run. A run with an error may have no verdict.
	Error string `json:"error,omitempty"`
	// Dropped is set if the harness was interrupted during the run. Error then says only this.
	Dropped bool `json:"dropped,omitempty"`
	// Replaced is set if the machine disturbed this try and another try replaced it.
	Replaced bool `json:"replaced,omitempty"`
	// Spoilt is the number of earlier tries that the machine disturbed.
	Spoilt int `json:"spoilt,omitempty"`
	// Suite is the suite that the run belongs to. Canary is set if the suite expects the run
	// to be violated.
	Suite  string `json:"suite,omitempty"`
	Canary bool   `json:"canary,omitempty"`
	// Repeat is the command that repeats the run.
	Repeat string `json:"repeat"`
	// Folder leads from the directory of the run to the folder in which a host of the user has started.
	Folder string `json:"folder,omitempty"`
	// Lock is the value of --lock if it replaced the lock of the scenario, see scenario.ParseLock.
	Lock string `json:"lock,omitempty"`

	// Stretch is the factor by which all times of the scenario were multiplied because the machine was
	// busy. It is 1 on a quiet machine and in the simulation.
	Stretch int `json:"stretch,omitempty"`

	System string `json:"system"`
	// Client is the Redis client of a built-in lock system, with its version.
	Client string `json:"client,omitempty"`
	// Adapter is set in a failure file of a Go adapter. It names the versions of Go and of the modules in that program.
	Adapter []string `json:"adapter,omitempty"`
	// Options is the scenario that was run, including all default values.
	Options json.RawMessage `json:"options"`
	// LockOptions holds all options of the lock system and its Redis client, including the default
	// values of the libraries. It is absent for an external host.
	LockOptions map[string]any  `json:"lock_options,omitempty"`
	Expect      scenario.Expect `json:"expect"`
	Machine     Machine         `json:"machine"`
	// Search is set if chaos explore has saved the run.
	Search *Search `json:"search,omitempty"`
	// Incident is set in a failure file that is about one part of a long run.
	Incident *Incident `json:"incident,omitempty"`
}

// Incident is one of the failures in a run of chaos hammer.
type Incident struct {
	// Kind is a kind of fault, or the name of a mistake.
	Kind  string `json:"kind"`
	Story string `json:"story"`
	// Steps has the story of a violation as fields. A file of 0.12.0 or earlier has none.
	Steps chain.Chain `json:"steps,omitempty"`
	// From and To are times of the run. Its verdict has only the findings between them.
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
}

// ManifestVersion is the version of the manifest's format.
const ManifestVersion = 1

// Machine describes the computer and the software of a run.
type Machine struct {
	Commit string `json:"commit,omitempty"`
	Dirty  bool   `json:"dirty,omitempty"`
	Go     string `json:"go"`
	OS     string `json:"os"`
	Kernel string `json:"kernel"`
	CPUs   int    `json:"cpus"`
	Redis  string `json:"redis"`
	// Clock is the method for setting clocks. It is absent if no fault of the run changes a clock.
	Clock string `json:"clock,omitempty"`
	// AcceptsDials is set if the system cannot make a dead or cut-off machine silent.
	AcceptsDials bool `json:"accepts_dials,omitempty"`
	// WhyAcceptsDials gives the reason for AcceptsDials, and what to do. Results of earlier releases lack it.
	WhyAcceptsDials string `json:"why_accepts_dials,omitempty"`
	// Postgres is the version of PostgreSQL. It is absent if no run of the batch used it.
	Postgres string `json:"postgres,omitempty"`
	// Services has the name and version of each lock service besides Redis, by its kind. A run has only its own.
	Services map[string]string `json:"services,omitempty"`
	Modules  map[string]string `json:"modules"`
}

// SetNotSilent records why the system cannot drop packets. why is "" if it can.
func (m *Machine) SetNotSilent(why string) { m.AcceptsDials, m.WhyAcceptsDials = why != "", why }

// NotSilent is the warning of an answer for AcceptsDials.
func (m Machine) NotSilent() string {
	why := ""
	if m.WhyAcceptsDials != "" {
		why = ": " + m.WhyAcceptsDials
	}
	return "A dead or partitioned machine still accepted connections, so real outages can be much longer. chaos cannot drop packets on this system" + why + "."
}

// Commit is the commit of the program. The linker sets it (-ldflags -X), for builds without version
// control information.
var Commit string

// modules lists the modules whose version can change a verdict.
var modules = []string{
	"github.com/go-redsync/redsync/v4", "github.com/redis/go-redis/v9",
	"github.com/Shopify/toxiproxy/v2", "github.com/anishathalye/porcupine",
	"github.com/jackc/pgx/v5",
}

// ThisMachine describes this machine. redis is the version that redis-server reports.
func ThisMachine(redis string) Machine {
	m := Machine{
		Go: runtime.Version(), OS: osName(), Kernel: kernel(), CPUs: runtime.NumCPU(),
		Redis: redis, Modules: map[string]string{}, Commit: Commit,
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return m
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			m.Commit = s.Value
		case "vcs.modified":
			m.Dirty = s.Value == "true"
		}
	}
	for _, d := range info.Deps {
		if slices.Contains(modules, d.Path) {
			m.Modules[d.Path] = d.Version
		}
	}
	return m
}

func osName() string {
	b, _ := os.ReadFile("/etc/os-release") // only Linux has it
	for line := range strings.Lines(string(b)) {
		if name, ok := strings.CutPrefix(line, "PRETTY_NAME="); ok {
			return strings.Trim(strings.TrimSpace(name), `"`)
		}
	}
	return runtime.GOOS
}

func kernel() string {
	b, _ := os.ReadFile("/proc/sys/kernel/osrelease") // only Linux has it
	return strings.TrimSpace(string(b))
}

// testedLock returns the name of the lock under test.
func (m *Manifest) testedLock() string {
	if m.Lock == "" {
		return m.System
	}
	name, _, _ := strings.Cut(m.Scenario, "/")
	return name
}

// releasedAbout marks the runs of 35e96a05 and 9c4753b8, which have no key made_by.
const releasedAbout = "workers hammer the resource under one plan of faults"

// IsOfHammer reports whether the run is a round of a hammer.
func (m *Manifest) IsOfHammer() bool {
	var options struct {
		MadeBy Kind `json:"made_by"`
		About  string
	}
	return json.Unmarshal(m.Options, &options) == nil && (options.MadeBy == KindHammer || options.About == releasedAbout)
}
