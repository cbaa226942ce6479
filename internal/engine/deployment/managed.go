package deployment

import (
	"maps"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/scenario"
)

// This file has the settings of servers behind one address.

// Address describes a failover behind one address.
type Address struct {
	// Gap is the time in which the address leads nowhere after it has dropped its connections.
	Gap time.Duration `json:"gap"`
	// Lags is set if the replica lacks the latest writes.
	Lags   bool `json:"lags"`
	NoWait bool `json:"no_wait,omitempty"`
}

// managedSetup gives the servers the defaults of managed services. A gap as long as the lease would hide a lost lock.
func (c *Deployment) managedSetup() {
	c.Setup.Address = &Address{Gap: (c.settings.TTL.Value / 4).Round(time.Millisecond), Lags: true}
	c.Setup.DownAfter = 0
	if c.Theirs == nil {
		c.Setup.Eviction, c.Setup.NoEviction = cluster.EvictVolatile, false
	}
	c.KeepOwnTimeouts()
}

// KeepOwnTimeouts tells the host of a library to keep the default timeouts, tries and pool of its client. They decide how
// long an outage lasts.
func (c *Deployment) KeepOwnTimeouts() {
	if c.Lock.Title() == "" {
		return
	}
	settings := map[string]any{"own_timeouts": true, "own_tries": true, "own_pool": true}
	maps.Copy(settings, c.Lock.Settings)
	c.Lock.Settings = settings
}

// hardenManaged adds the safeguards that a managed service allows.
func (c *Deployment) hardenManaged(options map[string]any) {
	if c.Lock.System != string(scenario.LayoutManaged) || options["wait"] == 0.0 { // other locks cannot send WAIT
		return
	}
	own := maps.Clone(options)
	maps.Copy(options, map[string]any{"wait": 1, "wait_on_extend": true})
	maps.Copy(options, own)
}

func (a *Address) words() []string {
	if a == nil {
		return nil
	}
	all := []string{"a gap of " + a.Gap.String() + " after dropped connections"}
	if a.NoWait {
		all = append(all, "no command WAIT")
	}
	return all
}
