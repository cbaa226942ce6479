package table

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/cluster"
	"lockchaos/internal/nearest"
	"lockchaos/locks"
	"lockchaos/scenario"
)

// This file reads the settings of a column, and knows the safeguards that Redis documents.

// Setup has the settings of the Redis servers of a column.
type Setup struct {
	Persistence string `json:"persistence"`
	// RestartDelay is how long a server stays down after a crash.
	RestartDelay time.Duration `json:"restart_delay,omitempty"`
	MinReplicas  int           `json:"min_replicas,omitempty"`
	DownAfter    time.Duration `json:"down_after,omitempty"`
	// NoEviction stands for maxmemory-policy noeviction.
	NoEviction bool `json:"no_eviction,omitempty"`
	// PauseWrites is set if the master takes no more writes before a planned failover.
	PauseWrites bool `json:"pause_writes,omitempty"`
}

var setupNames = []string{hardened, "persistence", "restart_delay", "min_replicas", "down_after", "pause_writes"}

// splitSettings returns the text for scenario.ParseLock, and the settings that it does not know: those of the
// servers, and the options of a built-in lock.
func splitSettings(text string) (lock string, chosen []string) {
	parts := strings.Split(text, ":")
	rest := parts[:1:1]
	for _, part := range parts[1:] {
		if name, _, _ := strings.Cut(part, "="); slices.Contains(setupNames, name) {
			chosen = append(chosen, part)
		} else {
			rest = append(rest, part)
		}
	}
	lock = strings.Join(rest, ":")
	_, isLibrary := scenario.WithOptions(lock, nil)
	isCommand := strings.ContainsAny(parts[0], "./ ")
	if isLibrary || isCommand {
		return lock, chosen
	}
	return parts[0], parts[1:]
}

func names(chosen []string, name string) bool {
	return slices.ContainsFunc(chosen, func(s string) bool { return s == name || strings.HasPrefix(s, name+"=") })
}

// configure applies the settings of a column. Each of them wins over hardened.
func (l *Lock) configure(chosen []string) error {
	l.defaultSetup()
	options := map[string]any{}
	if l.lock.Standby {
		options["standby"] = true
	}
	for i, setting := range chosen {
		name, value, _ := strings.Cut(setting, "=")
		if names(chosen[:i], name) {
			return fmt.Errorf("%s is given twice", name)
		}
		if err := l.set(name, value, options); err != nil {
			return fmt.Errorf("%s: %w", setting, err)
		}
	}
	if l.hardened {
		l.harden(chosen, options)
	}
	for name, value := range l.advised() {
		if !names(chosen, name) {
			options[name] = value
		}
	}
	l.followSetup()
	var err error
	if l.lock.Options, err = locks.FromMap(options); err != nil {
		return err
	}
	if l.lock.Wait > 0 && !names(chosen, "wait_checked") { // WAIT protects nothing if its answer is ignored
		l.lock.WaitChecked = true
	}
	return l.lock.Check(l.system)
}

func (l *Lock) defaultSetup() {
	if l.system.Service == "" {
		l.Setup.Persistence = l.settings.Persistence
	}
	if l.system.Replicas > 0 {
		l.Setup.DownAfter = l.settings.DownAfter
	}
	if l.system.Elects {
		l.Setup.DownAfter = electionTimeout
	}
}

// followSetup gives the scenarios of the column the times and the persistence of its servers.
func (l *Lock) followSetup() {
	if l.Setup.Persistence != "" {
		l.settings.Persistence = l.Setup.Persistence
	}
	l.settings.DownAfter = max(l.Setup.DownAfter, cluster.DefaultDownAfter)
	if l.system.Service != "" && l.system.Nodes > 1 {
		l.settings.DownAfter = max(lostRequest, 2*l.Setup.DownAfter) // an election begins after up to two timeouts
	}
}

// settingNames returns the settings that the column accepts.
func (l *Lock) settingNames() []string {
	var all []string
	if l.canHarden() {
		all = append(all, hardened)
	}
	if l.system.Service == "" {
		all = append(all, "persistence", "restart_delay")
	}
	if l.system.Replicas > 0 {
		all = append(all, "min_replicas")
	}
	if l.system.Replicas > 0 || l.system.Elects {
		all = append(all, "down_after")
	}
	if l.system.Sentinels > 0 {
		all = append(all, "pause_writes")
	}
	if !l.external() {
		all = append(all, slices.Sorted(maps.Keys(locks.Options{}.Effective(l.system)))...)
	}
	return all
}

func (l *Lock) set(name, value string, options map[string]any) (err error) {
	known := l.settingNames()
	switch {
	case len(known) == 0:
		return errors.New("this lock has no settings")
	case !slices.Contains(known, name):
		return fmt.Errorf("unknown setting %q%s", name, nearest.Instead(name, known))
	case name == hardened && value != "":
		return errors.New("expected no value")
	case name != hardened && value == "":
		return errors.New("expected NAME=VALUE")
	}
	switch name {
	case hardened:
		l.hardened = true
	case "persistence":
		l.Setup.Persistence = value
		if !slices.Contains(persistences, value) {
			return fmt.Errorf("%q%s", value, nearest.Instead(value, persistences))
		}
	case "pause_writes":
		l.Setup.PauseWrites, err = strconv.ParseBool(value)
		if err != nil {
			return errors.New("expected true or false")
		}
	case "restart_delay":
		l.Setup.RestartDelay, err = timeBetween(value, 0, maxTime)
	case "down_after":
		most := maxTime
		if l.system.Elects {
			most = cluster.LongestElection
		}
		l.Setup.DownAfter, err = timeBetween(value, cluster.DefaultDownAfter, most)
	case "min_replicas":
		most := l.system.Replicas / l.system.Nodes
		l.Setup.MinReplicas, err = strconv.Atoi(value)
		if err != nil || l.Setup.MinReplicas < 0 || l.Setup.MinReplicas > most {
			return fmt.Errorf("expected 0 to %d", most)
		}
	default:
		return setOption(options, name, value)
	}
	return err
}

func setOption(options map[string]any, name, text string) error {
	var value any
	if json.Unmarshal([]byte(text), &value) != nil || value == nil { // a time or a word
		value = text
	}
	if _, err := locks.FromMap(map[string]any{name: value}); err != nil {
		return fmt.Errorf("%q is no value of %s", text, name)
	}
	options[name] = value
	return nil
}

func timeBetween(text string, least, most time.Duration) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err != nil || d < least || d > most {
		return 0, fmt.Errorf("expected a time from %s to %s", least, most)
	}
	return d, nil
}

func (l *Lock) canHarden() bool { return l.system.Service == "" && !l.system.Sharded || l.isPostgres() }

const (
	// aboveLag outlasts min-replicas-max-lag of 1 s, which Redis compares in whole seconds, once a second.
	aboveLag = 3 * time.Second
	// failoverTime is the longest time that Sentinels need after their down-after.
	failoverTime = 3 * time.Second
)

// harden adds the documented safeguards that the column has not set itself. A library sends
// WAIT or not, as its own options say.
func (l *Lock) harden(chosen []string, options map[string]any) {
	s, delay := &l.Setup, l.settings.TTL
	if l.isPostgres() { // its other safeguards are options of the client: see advised
		if !names(chosen, "min_replicas") {
			s.MinReplicas = l.system.Replicas
		}
		return
	}
	s.NoEviction = true
	switch {
	case l.system.Sentinels > 0:
		if !names(chosen, "min_replicas") {
			s.MinReplicas = 1
		}
		if !names(chosen, "down_after") {
			s.DownAfter = max(s.DownAfter, aboveLag)
		}
		if !l.external() { // an acquire that waits out the longer failover would take a lock whose lease is over
			own := maps.Clone(options)
			maps.Copy(options, map[string]any{"wait": 1, "wait_on_extend": true, "acquire_timeout": (l.settings.TTL / 3).Round(time.Millisecond).String(), "context_timeout": true})
			maps.Copy(options, own)
			if own["wait"] == 0.0 {
				delete(options, "wait_on_extend")
			}
		}
		delay = max(delay, s.DownAfter+failoverTime) // a master that returns before it is replaced empties its replicas
	case l.system.Nodes == 1 && !names(chosen, "persistence"):
		s.Persistence = cluster.PersistAlways
	}
	if !names(chosen, "restart_delay") {
		s.RestartDelay = delay
	}
}

// safeguards describes the settings of a column that protect its lock, in the words of Redis.
func (l *Lock) safeguards() []string {
	var all []string
	s := l.Setup
	if s.Persistence == "" {
		return l.sessionSafeguards()
	}
	if s.Persistence == cluster.PersistAlways {
		all = append(all, "appendfsync always")
	}
	if wait, ok := l.Options["wait"]; ok {
		all = append(all, fmt.Sprintf("WAIT %v", wait))
	}
	if l.Options["wait_on_extend"] == true {
		all[len(all)-1] += " also after renewals"
	}
	if s.MinReplicas > 0 {
		all = append(all, fmt.Sprintf("min-replicas-to-write %d", s.MinReplicas), fmt.Sprintf("down-after %s", s.DownAfter))
	}
	if s.NoEviction {
		all = append(all, "noeviction")
	}
	if s.PauseWrites {
		all = append(all, "CLIENT PAUSE WRITE before a planned failover")
	}
	if s.RestartDelay > 0 {
		all = append(all, fmt.Sprintf("a restart waits %s", s.RestartDelay))
	}
	return all
}
