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
	"lockchaos/versus/internal/redisconf"
)

// This file reads the settings of a column, and knows the safeguards that Redis documents.

// Setup has the settings of the Redis servers of a column.
type Setup struct {
	Persistence string `json:"persistence"`
	// RestartDelay is how long a server stays down after a crash.
	RestartDelay time.Duration `json:"restart_delay,omitempty"`
	MinReplicas  int           `json:"min_replicas,omitempty"`
	// MaxLag is min-replicas-max-lag, in seconds. 0 means 1.
	MaxLag int `json:"max_lag,omitempty"`
	// Eviction is the policy of a user's Redis whose memory has a limit.
	Eviction  string        `json:"eviction,omitempty"`
	DownAfter time.Duration `json:"down_after,omitempty"`
	// NoEviction stands for maxmemory-policy noeviction, or for a memory without a limit.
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
		if name, _, _ := strings.Cut(part, "="); slices.Contains(setupNames, name) || name == replicaCount || describesRedis(part) {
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

// names reports whether a setting was chosen, also under a name of Redis.
func names(chosen []string, name string) bool {
	return slices.ContainsFunc(chosen, func(s string) bool { return nameIn(s) == name || ownNames[nameIn(s)] == name })
}

// checkNames refuses a setting that the column lacks, or has twice.
func (l *Lock) checkNames(chosen []string) error {
	known := l.settingNames()
	for i, setting := range chosen {
		_, value, _ := strings.Cut(setting, "=")
		name, earlier := nameIn(setting), chosen[:i]
		isWord := name == hardened || name == stock
		switch {
		case len(known) == 0:
			return fmt.Errorf("%s: this lock has no settings", setting)
		case !slices.Contains(known, name):
			return fmt.Errorf("unknown setting %q%s", name, nearest.Instead(name, known))
		case isWord && value != "":
			return fmt.Errorf("%s: expected no value", setting)
		case !isWord && value == "" && name != redisconf.Save:
			return fmt.Errorf("%s: expected NAME=VALUE", setting)
		case name != configFile && names(earlier, name), valuesOf(earlier, ownNames[name]) != nil:
			return fmt.Errorf("%s is given twice", name)
		}
	}
	return nil
}

// configure applies the settings of a column. Each of them wins over hardened.
func (l *Lock) configure(chosen []string) (err error) {
	if err := l.checkNames(chosen); err != nil {
		return err
	}
	l.Theirs, err = readTheirs(chosen)
	if err != nil {
		return err
	}
	if err := l.resize(chosen); err != nil {
		return err
	}
	l.defaultSetup()
	options := map[string]any{}
	if l.lock.Standby {
		options["standby"] = true
	}
	if l.system.Redsync && names(chosen, stock) {
		options["tries"] = redsyncTries
	}
	for _, setting := range slices.DeleteFunc(slices.Clone(chosen), describesRedis) {
		name, value, _ := strings.Cut(setting, "=")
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
	if err := l.completeSetup(chosen); err != nil {
		return err
	}
	l.followSetup()
	if l.lock.Options, err = locks.FromMap(options); err != nil {
		return err
	}
	if l.lock.Wait > 0 && !names(chosen, "wait_checked") { // WAIT protects nothing if its answer is ignored
		l.lock.WaitChecked = true
	}
	return l.lock.Check(l.system)
}

// completeSetup sets and checks what depends on several settings.
func (l *Lock) completeSetup(chosen []string) error {
	s := &l.Setup
	if slices.Contains(chosen, "restart_delay="+autoDelay) {
		s.RestartDelay = l.safeDelay()
	}
	if s.MinReplicas == 0 {
		s.MaxLag = 0
	}
	if s.MinReplicas > l.replicasEach() {
		return fmt.Errorf("%s is %d, but the master has only %d, so it would refuse each write. With Sentinels, add :replicas=N", redisconf.MinReplicas, s.MinReplicas, l.replicasEach())
	}
	if l.Theirs != nil {
		l.account()
	}
	return nil
}

func (l *Lock) defaultSetup() {
	if l.Theirs != nil {
		l.Setup = l.theirSetup()
		return
	}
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
		all = append(all, "persistence", "restart_delay", stock, configFile, masterName)
		all = append(all, redisconf.Names()...)
	}
	if l.system.OnThree {
		all = append(all, nodeCount)
	}
	if l.system.Sentinels > 0 {
		all = append(all, replicaCount)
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
	switch name {
	case nodeCount, replicaCount: // see resize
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
		if value != autoDelay {
			l.Setup.RestartDelay, err = timeBetween(value, 0, maxTime)
		}
	case "down_after":
		most := maxTime
		if l.system.Elects {
			most = cluster.LongestElection
		}
		l.Setup.DownAfter, err = timeBetween(value, cluster.DefaultDownAfter, most)
	case "min_replicas":
		most := l.replicasEach()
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

// autoDelay is the value of restart_delay that follows the TTL, also in the ways of a search.
const autoDelay = "auto"

// safeDelay returns how long a server must stay down if it may have lost a lock.
func (l *Lock) safeDelay() time.Duration {
	if l.system.Replicas > 0 { // a master that returns before it is replaced empties its replicas
		return max(l.settings.TTL, l.Setup.DownAfter+failoverTime)
	}
	return l.settings.TTL
}

// harden adds the documented safeguards that the column has not set itself. A library sends
// WAIT or not, as its own options say.
func (l *Lock) harden(chosen []string, options map[string]any) {
	s := &l.Setup
	if l.isPostgres() { // its other safeguards are options of the client: see advised
		if !names(chosen, "min_replicas") {
			s.MinReplicas = l.system.Replicas
		}
		return
	}
	if !names(chosen, redisconf.Policy) {
		s.NoEviction = true
	}
	if s.NoEviction && s.Eviction != "" {
		s.Eviction = cluster.EvictNone
	}
	switch {
	case l.system.Sentinels > 0:
		if !names(chosen, "min_replicas") {
			s.MinReplicas = max(s.MinReplicas, 1)
		}
		if !names(chosen, redisconf.MaxLag) {
			s.MaxLag = 0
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
	case l.system.Nodes == 1 && !names(chosen, "persistence"):
		s.Persistence = cluster.PersistAlways
	}
	if !names(chosen, "restart_delay") {
		s.RestartDelay = l.safeDelay()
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
	if s.NoEviction && !l.hasNoLimit() {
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
