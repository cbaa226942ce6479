package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
)

func (s *Scenario) validateHammer(m *mistakes) {
	h := s.Hammer
	if h == nil {
		return
	}
	m.Add(
		must(h.For > 0 && h.For < s.Deadline, "hammer.for", "%s, expected above 0 and below the deadline %s", h.For, s.Deadline).Given("deadline"),
		must(h.Every > 0, "hammer.every", "%s, expected above 0", h.Every),
		must(h.Lasts > 0, "hammer.lasts", "%s, expected above 0", h.Lasts),
		must(h.For.D()/h.Every.D() <= 10_000, "hammer.every", "%s allows more than 10000 faults in %s", h.Every, h.For).Given("hammer.for"),
		must(len(h.Weights) > 0, "hammer.weights", "none given, expected a weight for each kind of fault, such as pause-host: 1"),
		must(len(s.Faults)+len(s.Order) == 0, "hammer", "the key hammer generates random faults: remove the keys faults and order").Of("faults"),
	)
	sum := 0
	for _, kind := range slices.Sorted(maps.Keys(h.Weights)) {
		path, w := "hammer.weights."+kind, h.Weights[kind]
		k, _ := faults.Find(kind) // an unknown kind has only the first problem
		m.Add(
			oneOf(path, kind, kindNames()),
			must(!k.Data || !s.system().Sharded, path, "the key hammer cannot generate %s for a Redis Cluster, because only one master has the lock", kind).Given(topology...),
			must(!k.Data || k.Clock || !s.failsOver(), path, "the key hammer cannot generate %s for a Sentinel group: write it under faults", kind).Given(topology...),
			must(!k.Failovers, path, "the key hammer cannot generate %s, because its target depends on who is the master", kind),
			must(!k.Real && !k.Database, path, "the key hammer cannot generate %s: write it under faults", kind),
			must(w >= 0 && w <= 1000, path, "%d, expected 0 to 1000", w),
		)
		sum += w
	}
	m.Add(must(sum > 0, "hammer.weights", "all weights are 0, expected one above 0"))
}

func kindNames() []string {
	var names []string
	for _, k := range faults.Kinds() {
		names = append(names, k.Name)
	}
	return names
}

// Drawn draws the random times and the faults of the hammer from a seed, and returns the scenario
// with these fixed values. A scenario without random times and without a hammer stays unchanged.
// The Source of the result repeats the same run with the same seed.
func (s *Scenario) Drawn(seed int64) (*Scenario, error) {
	var err error
	switch {
	case len(s.laws) > 0:
		s, err = s.drawTimes(seed)
	case s.original != nil && len(s.original.laws) > 0: // the laws are in the original file only
		var d *Scenario
		if d, err = s.original.drawTimes(seed); err == nil {
			s, err = d.WithLock(s.ReplacementLock)
		}
	}
	if err != nil {
		return nil, err
	}
	if s.Hammer == nil {
		return s, nil
	}
	d := *s
	linkStarts := s.HostNames()
	if s.failsOver() { // the nodes have links between them
		linkStarts = append(linkStarts, s.NodeNames()...)
	}
	d.Hammer, d.Faults = nil, s.Hammer.Draw(seed, s.HostNames(), linkStarts, s.NodeNames())
	// A drawn fault may have no effect. For example, there may be no message to hold.
	for i := range d.Faults {
		d.Faults[i].Optional = true
	}
	return d.withSource(fmt.Sprintf("drawn from %s; repeat it with: chaos run FILE --on sim --seed %d", s.Name, seed))
}

// withSource returns the scenario with a Source that contains all its values, after a comment.
func (s *Scenario) withSource(comment string) (*Scenario, error) {
	b, err := yaml.Marshal(s)
	if err != nil {
		return nil, fmt.Errorf("write scenario %s: %w", s.Name, err)
	}
	c := *s
	c.Source = append([]byte("# "+strings.ReplaceAll(comment, "\n", " ")+"\n"), b...)
	return &c, nil
}

func (s *Scenario) hammerDefaults() {
	if s.Hammer == nil {
		return
	}
	s.Hammer.Every = cmp.Or(s.Hammer.Every, locks.Duration(faults.DefaultEvery))
	s.Hammer.Lasts = cmp.Or(s.Hammer.Lasts, locks.Duration(faults.DefaultLasts))
}

// WithGuard returns the scenario with only one guard. Its Source is a complete file that begins with a
// comment. The result is read back from this file, so running the file does exactly the same. If
// the file is not valid, the error is a *located.Error.
func (s *Scenario) WithGuard(guard string, e Expect, comment string) (*Scenario, error) {
	c := *s
	c.Guards, c.Expect, c.Control = []string{guard}, map[string]Expect{guard: e}, NoControl
	w, err := c.withSource(comment)
	if err != nil {
		return nil, err
	}
	return Parse(w.Source, s.File)
}
