package search

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/client/locks/size"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
)

// DefaultTTL is short, because a search in real time waits for leases to end. Many clients know only whole seconds.
const DefaultTTL = time.Second

const minTTL, maxTTL = 500 * time.Millisecond, 10 * time.Minute

// usualLease is the lease of a library by name that has no default. It needs the virtual clock.
const usualLease = 10 * time.Second

// RealClock asks NewSubject for real time. Otherwise real servers get the virtual clock.
const RealClock = "real"

// defaultTries lets redsync retry within one acquire, as it does by default. More tries only repeat the
// same commands.
const defaultTries = 3

// NewSubject completes and checks the settings for a lock, which is a text for scenario.ParseLock.
func NewSubject(lock string, s stepping.Subject) (stepping.Subject, error) {
	l, err := scenario.Choose(lock, s.Options, s.Server)
	if err == nil && l.Spec.IsLibrary() && s.Nodes > 0 && s.Server == "" {
		l, err = scenario.Choose(l.Spec.String(), nil, strconv.Itoa(s.Nodes|1)) // a library that takes 3 or 5 nodes also takes one less
	}
	if err != nil {
		return s, err
	}
	return subjectOf(l, s)
}

func subjectOf(l scenario.Choice, s stepping.Subject) (stepping.Subject, error) {
	if l.Topology().OneAddress {
		return s, errors.New("explore has no failover behind one address: use chaos hammer --locks with this lock")
	}
	s.Name, s.System = l.Name(), l.System
	s.Command, s.Key = l.Command, l.Key
	s.World, s.Clock = worldAndClock(s)
	if l.Spec.IsLibrary() {
		s.Options = l.Settings
	}
	if library, _ := libraries.OfCommand(l.Command); library != nil && s.Clock == stepping.VirtualClock { // ParseLock has checked it
		s.Options = map[string]any{stepping.OwnTimeouts: true}
		maps.Copy(s.Options, l.Settings)
		s.TTL = cmp.Or(s.TTL, library.Lease(), usualLease)
	}
	s.TTL, s.Hosts = cmp.Or(s.TTL, DefaultTTL), cmp.Or(s.Hosts, 2)
	if l.System != locks.External {
		return builtInSubject(l, s)
	}
	if l.Layout == stepping.Postgres {
		s.Server, s.Nodes = stepping.Postgres, cmp.Or(s.Nodes, 1)
		return s, check(s)
	}
	nodes, err := strconv.Atoi(string(l.Layout))
	if err != nil && s.Server != "" {
		return s, input.BadValue("nodes", "%s: expected 1 to %d, or postgres. For other servers, use chaos run --lock", s.Server, stepping.MaxNodes)
	}
	if err != nil {
		return s, notRedis(l.Spec.String())
	}
	s.Nodes = cmp.Or(s.Nodes, nodes)
	if s.Nodes|1 != nodes && (nodes > 1 || l.Command[0] == cluster.Self) {
		return s, input.BadValue("nodes", "%d: %s uses %s", s.Nodes, l.Spec, counted(nodes, "node"))
	}
	return s, check(s)
}

// builtInSubject adds the settings in the text of a built-in lock, and the defaults of its system.
func builtInSubject(l scenario.Choice, s stepping.Subject) (stepping.Subject, error) {
	system := l.Topology()
	switch {
	case l.Watchdog:
		return s, errors.New("explore cannot use watchdog=true, because it makes each renewal itself: use chaos run --lock")
	case l.Spec.Nodes() != "" && s.Nodes != 0 && s.Nodes != system.Nodes:
		return s, input.BadValue("nodes", "%d: %s uses %s", s.Nodes, l.Spec, counted(system.Nodes, "node"))
	case l.Spec.Nodes() != "" && system.Nodes > stepping.MaxNodes:
		return s, fmt.Errorf("%s: explore has at most %d nodes. For more, use chaos hammer --locks with this lock", l.Spec, stepping.MaxNodes)
	}
	s.Nodes, s.Key = cmp.Or(s.Nodes, system.Nodes), system.Can.Key
	options := optionsIn(l.Spec)
	if err := addOptions(options, s.Options, system); err != nil {
		return s, input.BadFlag("option", err)
	}
	if slices.Contains(system.Options, "tries") {
		s.Options = map[string]any{"tries": defaultTries, "retry_delay": "50ms"} // a random delay would not repeat
		maps.Copy(s.Options, options)
	} else if len(options) > 0 {
		s.Options = options
	}
	return s, check(s)
}

// addOptions checks the values of --option like those in the text of a built-in lock, and adds them to these.
func addOptions(options, given map[string]any, system locks.System) error {
	var settings lockspec.Settings
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if options[name] != nil {
			return fmt.Errorf("%s is given twice", name)
		}
		settings = append(settings, lockspec.Set(name, given[name]))
	}
	if err := settings.CheckNames(slices.Sorted(maps.Keys(locks.Options{}.Effective(system)))); err != nil {
		return err
	}
	return new(scenario.Lock).Configure(settings, options)
}

// optionsIn returns the options of the client in the text of a built-in lock, which scenario.Choose has checked.
func optionsIn(spec lockspec.Spec) map[string]any {
	options := map[string]any{}
	_ = new(scenario.Lock).Configure(spec.Settings, options)
	return options
}

// worldAndClock chooses the simulation, unless the subject needs real servers.
func worldAndClock(s stepping.Subject) (world, clock string) {
	world = cmp.Or(s.World, scenario.Simulation)
	if s.System == locks.External || s.Replica || s.Clock != "" {
		world = cmp.Or(s.World, scenario.Local)
	}
	switch {
	case s.Clock == RealClock:
		return world, ""
	case world == scenario.Local:
		return world, cmp.Or(s.Clock, stepping.VirtualClock)
	}
	return world, s.Clock
}

func notRedis(lock string) error {
	return fmt.Errorf("%s cannot be explored: the search needs independent Redis nodes, or an adapter for PostgreSQL. Use chaos run --lock", lock)
}

func check(s stepping.Subject) error {
	if err := cmp.Or(checkWorld(s), checkServers(s)); err != nil {
		return err
	}
	switch {
	case s.Hosts < 2 || s.Hosts > stepping.MaxHosts:
		return input.BadValue("hosts", "%d: expected 2 to %d", s.Hosts, stepping.MaxHosts)
	case s.TTL < minTTL || s.TTL > maxTTL || s.TTL%time.Millisecond != 0:
		return input.BadValue("ttl", "%s: expected whole milliseconds from 500ms to 10m", s.TTL)
	case s.Round != 0 && (s.Round < minTTL || s.Round > maxRound):
		return fmt.Errorf("round %s: expected %s to %s", s.Round, minTTL, maxRound)
	case s.Name != scenario.Word(s.Name):
		return fmt.Errorf("name %q: expected lower-case letters, digits and -", s.Name)
	case s.System == locks.External:
		return nil
	}
	return checkBuiltIn(s)
}

func checkWorld(s stepping.Subject) error {
	switch {
	case s.World != scenario.Local && s.World != scenario.Simulation:
		return input.BadValue("on", "%q: expected local or sim", s.World)
	case s.Clock != "" && s.Clock != stepping.VirtualClock:
		return input.BadValue("clock", "%q: expected virtual or real", s.Clock)
	case s.Clock != "" && s.World != scenario.Local:
		return input.BadValue("clock", "virtual needs real servers: the simulation has its own clock")
	case s.System == locks.External && s.World == scenario.Simulation:
		return errors.New("a program cannot run in the simulation: use --on local, or locktest.Explore for a Go lock")
	}
	return nil
}

func checkServers(s stepping.Subject) error {
	switch {
	case s.Nodes < 1 || s.Nodes > stepping.MaxNodes:
		return input.BadValue("nodes", "%d: expected 1 to %d", s.Nodes, stepping.MaxNodes)
	case s.Server != "" && (s.Server != stepping.Postgres || s.Nodes != 1 || s.Replica):
		return fmt.Errorf("server %q: expected one PostgreSQL, without --replica", s.Server)
	case s.Replica && (s.Nodes != 1 || s.World != scenario.Local):
		return input.BadValue("replica", "needs one node on real servers")
	}
	return nil
}

func checkBuiltIn(s stepping.Subject) error {
	system, err := locks.Find(s.System)
	if err != nil {
		return err
	}
	options, err := locks.FromMap(s.Options)
	if err := cmp.Or(err, options.Check(system)); err != nil {
		return input.BadFlag("option", err)
	}
	if system.Service != "" || system.Replicas > 0 || options.Token == locks.TokenExternal {
		return notRedis(s.System)
	}
	switch {
	case system.OnThree && s.Nodes < size.FewestNodes:
		return input.BadValue("nodes", "%d: %s needs at least %d nodes", s.Nodes, s.System, size.FewestNodes)
	case !system.OnThree && s.Nodes != system.Nodes:
		return input.BadValue("nodes", "%d: %s uses %s", s.Nodes, s.System, counted(system.Nodes, "node"))
	}
	return nil
}
