package deployment

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"lockchaos/internal/client/locks/size"
	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/protocol/redisconf"
	"lockchaos/internal/text/nearest"
)

// This file reads the settings of a deployment, and knows the safeguards that Redis documents.

// Setup has the settings of the Redis servers of a deployment.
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
	// StockTimers is set if Sentinels and replicas have the timers of Redis, with the user's FailoverTimeout.
	StockTimers     bool          `json:"stock_timers,omitempty"`
	FailoverTimeout time.Duration `json:"failover_timeout,omitempty"`
	// NoEviction stands for maxmemory-policy noeviction, or for a memory without a limit.
	NoEviction bool `json:"no_eviction,omitempty"`
	// PauseWrites is set if the master takes no more writes before a planned failover.
	PauseWrites bool `json:"pause_writes,omitempty"`
	// Address is nil unless the servers are behind one address.
	Address *Address `json:"address,omitempty"`
}

func (s Setup) appends() bool {
	return s.Persistence == cluster.PersistEverySec || s.Persistence == cluster.PersistAlways
}

// configure applies the settings of a deployment. Each of them wins over hardened.
func (c *Deployment) configure(chosen lockspec.Settings) (err error) {
	if err := chosen.CheckNames(c.settingNames()); err != nil {
		return err
	}
	c.Theirs, err = readTheirs(chosen)
	if err != nil {
		return err
	}
	if c.Theirs != nil {
		c.Theirs.isManaged = c.System.OneAddress
	}
	if c.Theirs != nil && c.System.Sentinels > 0 {
		c.Lock.Replicas = min(c.Theirs.wanted.Number(redisconf.Replicas), size.MostReplicas)
	}
	c.Hardened = chosen.Has(Hardened)
	c.Stock = c.System.Service == "" && !c.External() && !c.Hardened
	options := c.Lock.Map()
	if usesRedsync(c.System) && c.hasStockClient(chosen) && chosen.Value("breaker") != "true" {
		options["tries"] = redsyncTries
	}
	if err := c.Lock.Configure(chosen, options); err != nil {
		return err
	}
	c.System = c.Lock.Topology()
	c.defaultSetup()
	if c.System.OneAddress {
		c.managedSetup()
	}
	for _, setting := range chosen {
		if err := c.set(setting); err != nil {
			return fmt.Errorf("%s: %w", setting, err)
		}
	}
	if c.Hardened {
		c.harden(chosen, options)
	}
	for name, value := range c.advised() {
		if !chosen.Has(name) {
			options[name] = value
		}
	}
	if err := c.completeSetup(chosen); err != nil {
		return err
	}
	if err := c.Lock.SetOptions(options); err != nil {
		return err
	}
	c.Lock.Breaker = c.Lock.Breaker || c.followsRecipe(chosen)
	return c.Lock.Check(c.System)
}

// followsRecipe reports whether :hardened gives redsync our recipe. Any option that the recipe lacks keeps it away.
func (c *Deployment) followsRecipe(chosen lockspec.Settings) bool {
	with := c.Lock.Options
	with.Breaker = true
	return c.Hardened && !c.hasStockClient(chosen) && with.Check(c.System) == nil &&
		!slices.ContainsFunc([]string{"breaker", "context_timeout", "fail_fast", "clean_up"}, chosen.Has)
}

// completeSetup sets and checks what depends on several settings.
func (c *Deployment) completeSetup(chosen lockspec.Settings) error {
	s := &c.Setup
	if chosen.Value(lockspec.RestartDelay) == AutoDelay {
		s.RestartDelay = c.SafeDelay()
	}
	if s.MinReplicas == 0 {
		s.MaxLag = 0
	}
	if s.MinReplicas > c.ReplicasEach() {
		return fmt.Errorf("%s is %d, but the master has only %d, so it would refuse every write. With Sentinels, add :replicas=N", redisconf.MinReplicas, s.MinReplicas, c.ReplicasEach())
	}
	if c.Theirs != nil {
		c.account(chosen)
	} else if c.Stock {
		c.Times = c.ownTimes()
	}
	return nil
}

func (c *Deployment) defaultSetup() {
	if c.Theirs != nil {
		c.Setup = c.theirSetup()
		return
	}
	switch {
	case c.Stock, c.System.OneAddress:
		c.Setup.Persistence = cmp.Or(c.settings.Persistence.Value, cluster.PersistNone)
		c.Setup.NoEviction = true
	case c.System.Service == "":
		c.Setup.Persistence = cmp.Or(c.settings.Persistence.Value, cluster.PersistEverySec)
	}
	if c.System.Replicas > 0 {
		c.Setup.DownAfter = cmp.Or(c.settings.DownAfter.Value, cluster.DefaultDownAfter)
	}
	if c.System.Elects {
		c.Setup.DownAfter = electionTimeout
	}
}

// settingNames returns the settings that the deployment accepts.
func (c *Deployment) settingNames() []string {
	var all []string
	if c.CanHarden() {
		all = append(all, Hardened)
	}
	if c.System.Service == "" {
		all = append(all, lockspec.Persistence, lockspec.RestartDelay, lockspec.Stock, lockspec.Config, lockspec.Master)
		all = append(all, redisconf.Names()...)
	}
	if c.System.OneAddress {
		all = append(all, lockspec.Gap, lockspec.Lag, lockspec.NoWait)
	}
	if c.System.Replicas > 0 {
		all = append(all, lockspec.MinReplicas)
	}
	if c.failsOverByItself() || c.System.Elects {
		all = append(all, lockspec.DownAfter)
	}
	if c.System.Sentinels > 0 {
		all = append(all, lockspec.PauseWrites)
	}
	return append(all, c.Lock.SettingNames()...)
}

// set applies one of our own settings of the servers, and ignores any other setting.
func (c *Deployment) set(setting lockspec.Setting) (err error) {
	switch s, value := &c.Setup, setting.Value; setting.Name {
	case lockspec.Gap:
		s.Address.Gap, err = timeBetween(value, time.Millisecond, MaxTime)
	case lockspec.Lag:
		s.Address.Lags, err = setting.Bool()
	case lockspec.NoWait:
		s.Address.NoWait, err = setting.Bool()
	case lockspec.PauseWrites:
		s.PauseWrites, err = setting.Bool()
	case lockspec.Persistence:
		s.Persistence = value
		if !slices.Contains(persistences, value) {
			return fmt.Errorf("%q%s", value, nearest.Instead(value, persistences))
		}
	case lockspec.RestartDelay:
		if value != AutoDelay {
			s.RestartDelay, err = timeBetween(value, 0, MaxTime)
		}
	case lockspec.DownAfter:
		most := MaxTime
		if c.System.Elects {
			most = cluster.LongestElection
		}
		s.DownAfter, err = timeBetween(value, cluster.DefaultDownAfter, most)
	case lockspec.MinReplicas:
		most := c.ReplicasEach()
		s.MinReplicas, err = strconv.Atoi(value)
		if err != nil || s.MinReplicas < 0 || s.MinReplicas > most {
			return fmt.Errorf("expected 0 to %d", most)
		}
	}
	return err
}

func timeBetween(text string, least, most time.Duration) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err != nil || d < least || d > most {
		return 0, fmt.Errorf("expected a time from %s to %s", least, most)
	}
	return d, nil
}

// failsOverByItself reports whether a silent master is replaced after down-after.
func (c *Deployment) failsOverByItself() bool { return c.System.Replicas > 0 && !c.System.OneAddress }

// ChangesServers reports whether the user has given the deployment a setting of its servers.
func (c *Deployment) ChangesServers() bool {
	return slices.ContainsFunc(c.Spec.Settings, lockspec.Setting.ChangesServers)
}

// CanHarden reports whether the deployment accepts :hardened.
func (c *Deployment) CanHarden() bool {
	return c.System.Service == "" && !c.System.Sharded || c.IsPostgres()
}

const (
	// AboveLag outlasts min-replicas-max-lag of 1 s, which Redis compares in whole seconds, once a second.
	AboveLag = 3 * time.Second
	// FailoverTime is the longest time that Sentinels need after their down-after.
	FailoverTime = 3 * time.Second
)

// AutoDelay is the value of restart_delay that follows the TTL, also in the ways of a search.
const AutoDelay = "auto"

// SafeDelay returns how long a server must stay down if it may have lost a lock.
func (c *Deployment) SafeDelay() time.Duration {
	if c.failsOverByItself() { // a master that returns before it is replaced empties its replicas
		return max(c.settings.TTL.Value, c.Setup.DownAfter+FailoverTime)
	}
	return c.settings.TTL.Value
}

// harden adds the documented safeguards that the deployment has not set itself. A library sends
// WAIT or not, as its own options say.
func (c *Deployment) harden(chosen lockspec.Settings, options map[string]any) {
	s := &c.Setup
	if c.IsPostgres() { // its other safeguards are options of the client: see advised
		if !chosen.Has(lockspec.MinReplicas) {
			s.MinReplicas = c.System.Replicas
		}
		return
	}
	if !chosen.Has(redisconf.Policy) {
		s.NoEviction = true
	}
	if s.NoEviction && s.Eviction != "" {
		s.Eviction = cluster.EvictNone
	}
	switch {
	case c.System.OneAddress:
		c.hardenManaged(options)
		return
	case c.System.Sentinels > 0:
		if !chosen.Has(lockspec.MinReplicas) {
			s.MinReplicas = max(s.MinReplicas, 1)
		}
		if !chosen.Has(redisconf.MaxLag) {
			s.MaxLag = 0
		}
		if !chosen.Has(lockspec.DownAfter) {
			s.DownAfter = max(s.DownAfter, AboveLag)
		}
		if !c.External() { // an acquire that waits out the longer failover would take a lock whose lease is over
			own := maps.Clone(options)
			maps.Copy(options, map[string]any{"wait": 1, "wait_on_extend": true, "acquire_timeout": (c.settings.TTL.Value / 3).Round(time.Millisecond).String(), "context_timeout": true})
			maps.Copy(options, own)
			if own["wait"] == 0.0 {
				delete(options, "wait_on_extend")
			}
		}
	case c.System.Nodes == 1 && !chosen.Has(lockspec.Persistence):
		s.Persistence = cluster.PersistAlways
	}
	if !chosen.Has(lockspec.RestartDelay) {
		s.RestartDelay = c.SafeDelay()
	}
}

// Safeguards describes the settings of a deployment that protect its lock, in the words of Redis.
func (c *Deployment) Safeguards() []string {
	var all []string
	s := c.Setup
	if s.Persistence == "" {
		return c.sessionSafeguards()
	}
	switch s.Persistence {
	case cluster.PersistAlways:
		all = append(all, "appendfsync always")
	case cluster.PersistEverySec:
		all = append(all, "appendonly yes")
	}
	if c.triesOnce() { // a late release of an earlier try could remove the lock
		all = append(all, "one attempt for each acquire (tries=1)")
	}
	if c.Options["breaker"] == true {
		all = append(all, "deadlines and a circuit breaker for each server (breaker)")
	}
	if wait, ok := c.Options["wait"]; ok {
		all = append(all, fmt.Sprintf("WAIT %v", wait))
	}
	if c.Options["wait_on_extend"] == true {
		all[len(all)-1] += " also after renewals"
	}
	if s.MinReplicas > 0 {
		all = append(all, fmt.Sprintf("min-replicas-to-write %d", s.MinReplicas))
	}
	if s.MinReplicas > 0 && s.Address == nil {
		all = append(all, fmt.Sprintf("down-after %s", s.DownAfter))
	}
	if s.NoEviction && !c.HasNoLimit() {
		all = append(all, "noeviction")
	}
	return append(all, c.procedures()...)
}

// TextWith returns the text of the deployment with further settings.
func (c *Deployment) TextWith(settings ...string) string {
	return c.Spec.With(c.fitting(settings)...).String()
}

// Fitting returns settings in the form that changes nothing else in the deployment. A name of Redis would give all
// defaults of Redis to a deployment that has no Theirs.
func (c *Deployment) Fitting(settings []string) []string { return c.fitting(settings).Strings() }

func (c *Deployment) fitting(settings []string) (all lockspec.Settings) {
	for _, s := range lockspec.ParseSettings(settings...) {
		switch {
		case c.Theirs != nil || !s.DescribesRedis():
			all = all.With(s)
		case s.Name == redisconf.AppendFsync, s.Name == redisconf.MinReplicas:
			all = all.With(lockspec.Set(lockspec.OwnName(s.Name), s.Value))
		case s.Name == redisconf.DownAfter:
			all = all.With(lockspec.Set(lockspec.DownAfter, s.Value+"ms"))
		}
	}
	return all
}
