package results

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// worlds lists the valid values for Manifest.World.
var worlds = []string{scenario.Local, scenario.Remote, scenario.Simulation}

// Repeatable reads the manifest and the scenario of a saved run, to run it again. It returns an
// error if the manifest does not match the scenario or the history: one of the files was edited, so
// the repetition would be a different run. The error is a *FileError or an error of the file
// system.
func Repeatable(dir string) (*Manifest, *scenario.Scenario, error) {
	m, err := manifest(dir)
	if err != nil {
		return nil, nil, err
	}
	wrong := func(err error) (*Manifest, *scenario.Scenario, error) {
		return nil, nil, &FileError{filepath.Join(dir, ManifestFile), err}
	}
	if err := m.checkValues(); err != nil {
		return wrong(err)
	}
	s, err := scenario.LoadSaved(filepath.Join(dir, ScenarioFile))
	if err != nil {
		return nil, nil, err
	}
	if s.Name == strings.TrimSuffix(ScenarioFile, filepath.Ext(ScenarioFile)) {
		s.Name = m.Scenario // the scenario was named after its file, so restore the original name
	}
	if err := checkScenario(m, s); err != nil {
		return wrong(err)
	}
	if m.Control {
		s = s.WithoutFaults()
	}
	s = s.Stretched(m.Stretch)
	if err := checkOptions(m, s); err != nil && !IsVersion1(dir) { // version 1 had other options and defaults
		return wrong(err)
	}
	// Ignore an unreadable history, because other commands report it.
	if h, err := openHeader(HistoryPath(dir)); err == nil {
		if err := m.checkHistory(h); err != nil {
			return wrong(err)
		}
		if h.Model > history.NewestModel {
			return wrong(fmt.Errorf("the run needs model %d of the simulation, and this chaos has %d: upgrade it", h.Model, history.NewestModel))
		}
	}
	return m, s, nil
}

// OlderModel returns the model of a run that an older simulation made. It returns 0 for any other run.
func OlderModel(dir string) int {
	h, err := openHeader(HistoryPath(dir))
	if err != nil || h.World != scenario.Simulation || h.Model >= history.NewestModel {
		return 0
	}
	return max(h.Model, 1)
}

// checkValues rejects impossible values.
func (m *Manifest) checkValues() error {
	switch {
	case m.Search != nil:
		return fmt.Errorf("this run is a test case of chaos explore, with the fewest faults: it has no scenario")
	case !slices.Contains(worlds, m.World):
		return fmt.Errorf("the world is %q, expected one of %s", m.World, strings.Join(worlds, ", "))
	case m.Trial < 1:
		return fmt.Errorf("the trial is %d, expected 1 or more", m.Trial)
	case m.Stretch < 0 || m.Stretch > 1 && m.World == scenario.Simulation:
		return fmt.Errorf("stretch %d: expected 1 in the simulation, or 1 or more on servers. All times of the run were multiplied by it", m.Stretch)
	}
	return nil
}

// checkScenario rejects values that contradict the scenario. As a method, it would show the go-redis client to each user
// of a Manifest, which takes seconds to compile.
func checkScenario(m *Manifest, s *scenario.Scenario) error {
	switch {
	case m.Scenario != s.Name:
		return fmt.Errorf("the scenario is %q, but %s has %q", m.Scenario, ScenarioFile, s.Name)
	case m.System != s.Lock.System:
		return fmt.Errorf("the system is %q, but the scenario has %s", m.System, s.Lock.System)
	case !slices.Contains(s.Guards, m.Guard):
		return fmt.Errorf("the guard is %q, but the scenario has %s", m.Guard, strings.Join(s.Guards, ", "))
	case m.Control && s.Control == scenario.NoControl:
		return fmt.Errorf("this run is a control, but the scenario has control: none")
	case !s.RunsOn(m.World):
		return fmt.Errorf("the world is %q, but the scenario does not support it", m.World)
	}
	return nil
}

// judgeOnly lists the options that affect only the judgement, not the run. checkOptions ignores
// them, because they differ for a canary: its manifest lists only one of the scenario's guards.
var judgeOnly = []string{"about", "guards", "expect", "control"}

// checkOptions rejects a scenario whose options differ from those of the run. Default values count
// as options.
func checkOptions(m *Manifest, s *scenario.Scenario) error {
	b, err := s.JSON()
	if err != nil {
		return err
	}
	var was, now map[string]any
	if err := json.Unmarshal(m.Options, &was); err != nil {
		return fmt.Errorf("options: %w", err)
	}
	if err := json.Unmarshal(b, &now); err != nil {
		return err
	}
	for _, key := range judgeOnly {
		delete(was, key)
		delete(now, key)
	}
	if at, x, y := difference("options", was, now); at != "" {
		return fmt.Errorf("%s is %s, but %s has %s: one of the files was changed, or another version of chaos wrote it", at, x, ScenarioFile, y)
	}
	return nil
}

// difference returns the path of the first difference between two JSON values, or "".
func difference(at string, a, b any) (where, x, y string) {
	switch a := a.(type) {
	case map[string]any:
		if b, ok := b.(map[string]any); ok {
			return differentKey(at, a, b)
		}
	case []any:
		if b, ok := b.([]any); ok && len(a) == len(b) {
			for i := range a {
				if where, x, y = difference(fmt.Sprintf("%s[%d]", at, i), a[i], b[i]); where != "" {
					return where, x, y
				}
			}
			return "", "", ""
		}
	}
	if reflect.DeepEqual(a, b) {
		return "", "", ""
	}
	return at, short(a), short(b)
}

func differentKey(at string, a, b map[string]any) (where, x, y string) {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys) // so that the result is always the same
	for _, key := range slices.Compact(keys) {
		if where, x, y = difference(at+"."+key, a[key], b[key]); where != "" {
			return where, x, y
		}
	}
	return "", "", ""
}

// short formats a JSON value for an error.
func short(v any) string {
	if v == nil {
		return "absent"
	}
	b, err := json.Marshal(v)
	if err != nil {
		return fmt.Sprint(v)
	}
	if b = bytes.ToValidUTF8(b, nil); len(b) > 100 {
		return string(bytes.ToValidUTF8(b[:100], nil)) + "…"
	}
	return string(b)
}

// checkHistory rejects a history whose header belongs to another run.
func (m *Manifest) checkHistory(h history.Header) error {
	for _, c := range []struct {
		what     string
		was, now any
	}{
		{"scenario", m.Scenario, h.Scenario},
		{"world", m.World, h.World},
		{"guard", m.Guard, h.Guard},
		{"seed", m.Seed, h.Seed},
		{"system", m.System, h.System},
		{"stretch", max(m.Stretch, 1), max(h.Stretch, 1)},
	} {
		if c.was != c.now {
			return fmt.Errorf("the %s is %s, but %s has %s", c.what, short(c.was), HistoryFile, short(c.now))
		}
	}
	return nil
}

// VersionChanges lists the versions that differ between two machines. In virtual time, only these
// can change a history.
func (m Machine) VersionChanges(now Machine) []string {
	var all []string
	add := func(what, was, is string) {
		if was != is {
			all = append(all, fmt.Sprintf("%s %s, now %s", what, cmp.Or(was, "unknown"), cmp.Or(is, "unknown")))
		}
	}
	add("commit", m.Commit, now.Commit)
	add("Go", m.Go, now.Go)
	for _, name := range modules {
		add(name, m.Modules[name], now.Modules[name])
	}
	return all
}
