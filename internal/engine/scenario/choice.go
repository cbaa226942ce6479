package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/client/locks/size"
	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/text/input"
)

// This file turns the text of a lock into the lock of a scenario.

// Choice is the value of --lock, together with --option and --nodes. Manifests and repeat commands store its Spec.
type Choice struct {
	Lock
	Spec lockspec.Spec
}

// ParseLock reads a lock that replaces the lock of a scenario. See the package lockspec for the text.
func ParseLock(text string) (Lock, error) {
	c, err := Choose(text, nil, "")
	return c.Lock, err
}

// Choose reads the values of --lock, --option and --nodes. The last two may be empty. Only a library takes the
// options, so the caller must apply or refuse those of another lock.
func Choose(lock string, options map[string]any, nodes string) (Choice, error) {
	spec, err := lockspec.Parse(lock)
	if err != nil {
		return Choice{}, err
	}
	if with, _ := spec.WithOptions(options); with.IsLibrary() {
		spec = with
	}
	c, err := choose(spec)
	if err != nil || nodes == "" {
		return c, err
	}
	if spec, err = OnNodes(spec, nodes); err != nil {
		return c, input.BadFlag("nodes", err)
	}
	return choose(spec)
}

// ErrServerSetting is the error for a setting such as hardened, outside of hammer and versus.
var ErrServerSetting = errors.New("only hammer and versus can apply it, because a scenario or a search sets up its own servers")

// choose does not check the options against each other, because the caller may add defaults.
func choose(spec lockspec.Spec) (c Choice, err error) {
	c.Spec = spec
	if c.Lock, err = BareLock(spec); err != nil {
		return Choice{}, err
	}
	settings := spec.OwnSettings()
	if i := slices.IndexFunc(settings, lockspec.Setting.ChangesServers); i >= 0 {
		return Choice{}, fmt.Errorf("%s is a setting of the servers: %w", settings[i], ErrServerSetting)
	}
	if err := cmp.Or(settings.CheckNames(c.SettingNames()), c.Configure(settings, c.Map())); err != nil {
		return Choice{}, fmt.Errorf("the lock %s: %w", spec, err)
	}
	return c, nil
}

// PreferNodes returns the lock on these nodes, or unchanged if it has its own.
func (c Choice) PreferNodes(nodes string) Choice {
	if with, err := Choose(c.Spec.String(), nil, nodes); err == nil && !with.HasServersOf(c.Lock) {
		return with
	}
	return c
}

// HasServersOf reports whether two locks have the same kind and number of servers.
func (l Lock) HasServersOf(other Lock) bool {
	a, b := l.Topology(), other.Topology()
	return a.Service == b.Service && a.Nodes == b.Nodes && a.Replicas == b.Replicas && a.Sentinels == b.Sentinels
}

// OnNodes adds one value of --nodes to a lock, and refuses nodes on which the lock cannot run. See Layout.
func OnNodes(spec lockspec.Spec, nodes string) (lockspec.Spec, error) {
	spec, err := spec.OnNodes(nodes)
	if err == nil && (spec.IsCommand() || nodes == "") {
		return spec, checkLayout(nodes)
	}
	if err == nil {
		_, err = BareLock(spec)
	}
	return spec, err
}

func checkLayout(nodes string) error {
	if strings.EqualFold(nodes, "mysql") || strings.EqualFold(nodes, "mariadb") {
		return fmt.Errorf("%s: chaos cannot test locks in %[1]s, because its only SQL server is postgres", nodes)
	}
	if p := oneOf("nodes", nodes, layouts()); p != nil {
		return errors.New(p.Message)
	}
	return nil
}

// BareLock returns a lock on its nodes, with the options of its library. See Configure for its other settings.
func BareLock(spec lockspec.Spec) (Lock, error) {
	switch {
	case spec.IsLibrary():
		return libraryLock(spec)
	case spec.IsCommand():
		nodes := cmp.Or(spec.Nodes(), "1")
		if err := checkLayout(nodes); err != nil {
			return Lock{}, fmt.Errorf("nodes %w", err)
		}
		return Lock{System: locks.External, Command: spec.Command, Layout: Layout(nodes), Key: spec.Key}, nil
	}
	l := Lock{System: spec.Name}
	if h, ok := kits.Find(spec.Name); ok {
		l = Lock{System: locks.External, Command: h.Command(), Layout: Layout(h.Nodes), Key: h.Key}
	}
	err := l.moveTo(spec.Nodes())
	return l, err
}

// moveTo gives a built-in lock or a bundled adapter other nodes.
func (l *Lock) moveTo(nodes string) error {
	sys, asAdapter := l.Topology(), Lock{System: locks.External, Layout: Layout(nodes)}
	switch n, err := strconv.Atoi(nodes); {
	case nodes == "":
	case nodes == lockspec.Managed && !l.OnOneRedis() && !sys.OneAddress:
		return fmt.Errorf("%s cannot run on %s: only a lock for one Redis can run behind one address", l.Name(), nodes)
	case nodes == lockspec.Managed:
		l.Layout = LayoutManaged
	case sys.OnThree && (err != nil || n < size.FewestNodes || n > size.MostNodes):
		return fmt.Errorf("%s cannot run with nodes=%s: expected %d to %d", l.Name(), nodes, size.FewestNodes, size.MostNodes)
	case sys.OnThree:
		l.Layout = Layout(strconv.Itoa(n))
	case checkLayout(nodes) == nil && l.HasServersOf(asAdapter): // it has these nodes already
	case l.OnOneRedis():
		return fmt.Errorf("%s has its own nodes: expected nodes=managed, or nodes=1", l.Name())
	default:
		return fmt.Errorf("%s has its own nodes: only Redlock, an adapter or a library can choose them", l.Name())
	}
	return nil
}

// SettingNames returns the settings that BareLock and Configure take for a lock, without the options of a library.
func (l Lock) SettingNames() []string {
	sys, all := l.Topology(), []string{lockspec.Nodes}
	if sys.Sentinels > 0 {
		all = append(all, lockspec.Replicas)
	}
	if l.System != locks.External {
		all = append(all, lockspec.Watchdog)
		all = append(all, slices.Sorted(maps.Keys(locks.Options{}.Effective(sys)))...)
	}
	return all
}

// Configure applies the settings that SettingNames lists. It adds the options of the client to options, and gives the
// lock all of them.
func (l *Lock) Configure(settings lockspec.Settings, options map[string]any) error {
	for _, s := range settings {
		if err := l.configure(s, options); err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	return l.SetOptions(options)
}

func (l *Lock) configure(s lockspec.Setting, options map[string]any) (err error) {
	switch {
	case s.Name == lockspec.Nodes, s.ChangesServers():
	case s.Name == lockspec.Replicas:
		if l.Replicas, err = strconv.Atoi(s.Value); err != nil || l.Replicas < 1 || l.Replicas > size.MostReplicas {
			return fmt.Errorf("expected 1 to %d", size.MostReplicas)
		}
	case s.Name == lockspec.Watchdog:
		l.Watchdog, err = s.Bool()
	default:
		options[s.Name] = s.Typed()
		if _, err := locks.FromMap(map[string]any{s.Name: s.Typed()}); err != nil {
			return fmt.Errorf("%q is not a valid value of %s", s.Value, s.Name)
		}
	}
	return err
}

// SetOptions replaces the options of the client.
func (l *Lock) SetOptions(options map[string]any) (err error) {
	l.Options, err = locks.FromMap(options)
	if l.Wait > 0 && options["wait_checked"] == nil { // WAIT protects nothing if its answer is ignored
		l.WaitChecked = true
	}
	return err
}
