package deployment

import (
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
)

// This file has the settings of etcd and PostgreSQL.

// HasStandby reports whether PostgreSQL has a standby.
func (c *Deployment) HasStandby() bool { return c.Options["standby"] == true }

// IsPostgres reports whether the servers are PostgreSQL.
func (c *Deployment) IsPostgres() bool { return c.System.Service == cluster.KindPostgres }

// electionTimeout is the default of etcd. The longer down-after of a Sentinel would also lengthen its leases.
const electionTimeout = time.Second

// requestTimeout leaves time for another try within a lease. etcdctl waits 5 s.
func (c *Deployment) requestTimeout() string {
	return min(5*time.Second, c.settings.TTL.Value/3).Round(time.Millisecond).String()
}

// advised returns the options that the documentation of the lock asks for.
func (c *Deployment) advised() map[string]any {
	switch {
	case c.External(): // an adapter sets up its own client
	case c.System.Elects: // gRPC sends keepalives at most each 10 s
		return map[string]any{"request_timeout": c.requestTimeout(), "keepalive": "20s"}
	case c.IsPostgres() && c.Hardened:
		return map[string]any{"request_timeout": c.requestTimeout(), "keepalive": max(locks.Duration(c.settings.TTL.Value), locks.MinKeepAlive).String()}
	}
	return nil
}

// sessionSafeguards describes the settings of etcd or PostgreSQL.
func (c *Deployment) sessionSafeguards() (all []string) {
	if c.HasStandby() && c.Setup.MinReplicas > 0 {
		all = append(all, "synchronous standby")
	}
	if silence, ok := c.Options["keepalive"].(string); ok {
		all = append(all, "keepalives give up after "+silence)
	}
	if limit, ok := c.Options["request_timeout"].(string); ok {
		all = append(all, "request timeout "+limit)
	}
	return all
}
