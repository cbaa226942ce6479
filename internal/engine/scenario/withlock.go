package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// Name returns the short name of the lock: its system, or a word from the command of its host. It is also the lock's
// part of the name of a scenario.
func (l Lock) Name() string {
	if l.System != locks.External {
		return l.System
	}
	if l.Title() != "" {
		return libraryName(l.Command)
	}
	return commandName(l.Command)
}

// Word turns a text into a word that can be part of a scenario's name.
func Word(text string) string {
	return strings.Trim(strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' {
			return r
		}
		return '-'
	}, strings.ToLower(text)), "-")
}

// minExternalTTL is the shortest lease for an external host. Its runtime may be slower than ours,
// and its lease is not lengthened on a busy machine.
const minExternalTTL = locks.Duration(time.Second)

// WithLock returns the scenario with another lock. text has a form that ParseLock accepts. The
// expected results stay the same, because every correct lock produces them. Guards that need a
// fencing token are left out, unless the lock is known to have tokens. The error says why the
// scenario does not suit the lock.
func (s *Scenario) WithLock(text string) (*Scenario, error) { return s.WithLockAs(text, "") }

// WithLockAs is like WithLock, but gives the new scenario a name, unless that is empty.
func (s *Scenario) WithLockAs(text, name string) (*Scenario, error) {
	choice, err := Choose(text, nil, "")
	if err != nil {
		return nil, err
	}
	l := choice.Lock
	if err := l.Check(l.Topology()); err != nil {
		return nil, fmt.Errorf("%s: %w", text, err)
	}
	if set := s.Lock.Set(); len(set) > 0 {
		return nil, fmt.Errorf("%s needs its own lock, with the option %s", s.Name, strings.Join(set, ", "))
	}
	sys := l.Topology()
	factor, otherService := 1, sys.Service != ""
	if sys.Durable && s.losesData() {
		return nil, fmt.Errorf("%s tests a server that forgets its locks, but %s keeps them on disk", s.Name, l.Name())
	}
	if i := slices.IndexFunc(s.Faults, func(f faults.Spec) bool { return slices.Contains(sys.Faults, f.Kind) }); i >= 0 {
		return nil, fmt.Errorf("%s expects what %s does to Redis: chaos versus --locks %s tries this fault", s.Name, s.Faults[i].Kind, l.Name())
	}
	if l.System == locks.External || otherService {
		factor = int((minExternalTTL + s.Lock.TTL - 1) / s.Lock.TTL)
	}
	c := *s.Stretched(factor)
	if l.System == locks.External || otherService { // many clients, and etcd, know only leases in whole seconds
		c.Lock.TTL -= c.Lock.TTL % locks.Duration(time.Second)
	}
	l.TTL = c.Lock.TTL
	if !choice.Spec.Settings.Has(lockspec.Watchdog) {
		l.Watchdog = c.Lock.Watchdog
	}
	c.Lock, c.Name = l, cmp.Or(name, l.Name()+"/"+path.Base(s.Name))
	if err := c.moveFrom(s); err != nil {
		return nil, cmp.Or(s.lacksReplicas(choice), err)
	}
	if l.System == locks.External || !c.mints() {
		c = *c.withoutFences()
		for g, e := range c.Expect { // an external lock may have tokens, too
			if slices.Contains(e.Findings, checker.TokenRegression) {
				e.May = append(slices.Clone(e.May), checker.TokenRegression)
				e.Findings = slices.DeleteFunc(slices.Clone(e.Findings), func(f string) bool { return f == checker.TokenRegression })
				c.Expect[g] = e
			}
		}
		if len(c.Guards) == 0 {
			return nil, fmt.Errorf("%s tests fencing tokens", s.Name)
		}
	}
	for i, f := range c.Faults { // the lock may have no connection to reset, and no script
		if (f.Kind == "reset" || f.Kind == "flush-scripts") && l.System == locks.External {
			c.Faults = slices.Clone(c.Faults)
			c.Faults[i].Optional = true
		}
	}
	c.Expect = maps.Clone(c.Expect)
	for g, e := range c.Expect {
		e.OtherLock = true
		c.Expect[g] = e
	}
	known := c.adaptToConnection()
	w, err := c.withSource(fmt.Sprintf("%s with the lock %s", s.Name, l.Name()))
	if err != nil {
		return nil, err
	}
	n, err := Parse(w.Source, s.File)
	if err != nil {
		return nil, cmp.Or(s.lacksReplicas(choice), err)
	}
	n.expectKnown(known)
	n.ReplacementLock, n.OriginalName, n.original = text, s.Name, s
	return n, nil
}

// lacksReplicas returns an error if the scenario has replicas, and the lock l would get them with --nodes.
func (s *Scenario) lacksReplicas(l Choice) error {
	layout := LayoutSentinel
	if s.system().Sharded {
		layout = LayoutCluster
	}
	if s.system().OneAddress {
		layout = LayoutManaged
	}
	if _, err := OnNodes(l.Spec, string(layout)); err != nil || !s.failsOver() || !l.OnOneRedis() {
		return nil
	}
	return fmt.Errorf("%s needs replicas, but the lock runs on one node: add --nodes %s", s.Name, layout)
}

// losesData reports whether the scenario expects a finding that is caused by a loss of data.
func (s *Scenario) losesData() bool {
	return slices.ContainsFunc(s.Expect[workload.None].Findings, func(f string) bool { return strings.HasSuffix(f, "/"+checker.CauseStateLoss) })
}

// withoutFences returns the scenario without the guards that need a fencing token.
func (s *Scenario) withoutFences() *Scenario {
	w, _ := workloads.Find(s.Workload.Kind) // the workload exists, because the scenario was validated
	return s.Only(slices.DeleteFunc(slices.Clone(s.Guards), func(g string) bool {
		form, _ := w.Form(g)
		return form.Relies == workload.Tokens
	}))
}

// WithLocks returns every scenario with every lock. It leaves out a scenario that does not suit a
// lock. It returns an error instead if no scenario suits the lock, or if named reports that the user
// asked for this scenario by name.
func WithLocks(list []*Scenario, texts []string, named func(*Scenario) bool) ([]*Scenario, error) {
	var all []*Scenario
	var names []string
	for _, text := range texts {
		l, err := ParseLock(text)
		if err != nil {
			return nil, err
		}
		name := Numbered(l.Name(), func(name string) bool { return slices.Contains(names, name) })
		names = append(names, name)
		var unfit error
		before := len(all)
		for _, s := range list {
			base := path.Base(s.Name)
			if slices.ContainsFunc(all, func(o *Scenario) bool { return o.Name == name+"/"+base }) {
				if s.ReplacementLock != "" {
					return nil, errors.New("the suite names several locks itself")
				}
				base = strings.ReplaceAll(s.Name, "/", "-") // or their runs would overwrite each other
			}
			with, err := s.WithLockAs(text, name+"/"+base)
			switch {
			case err == nil:
				all = append(all, with)
			case named(s):
				return nil, err
			default:
				unfit = err
			}
		}
		if len(all) == before {
			return nil, unfit
		}
	}
	return all, nil
}
