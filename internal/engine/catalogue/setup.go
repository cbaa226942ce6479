package catalogue

import (
	"time"

	"lockchaos/faults"
	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/scenario"
)

// Setup describes the servers of one lock.
type Setup struct {
	HasMinority  bool // it works without some of its servers
	HasVotes     bool // its servers are independent Redis, and a holder needs a majority of them
	HasReplicas  bool // its servers are Redis, and copy the expiry of a lock from their master
	HasSentinel  bool
	IsRedis      bool
	IsSharded    bool
	HasPeers     bool // its servers have links to each other
	HasOperator  bool // a command can replace its master or leader
	HasLeader    bool // its servers elect a leader, and each has the lock
	PausesWrites bool // its master takes no writes during a planned failover
	FailsOver    bool // another server takes the place of a master or leader
	// EndsWithConnection is set if a lock may end as soon as its connection does.
	EndsWithConnection bool
	// HasDisk is set if a server must lose its files to restart empty. Down is how long a restart takes at least.
	HasDisk bool
	Down    time.Duration
	// SyncsEachWrite is set if a loss of power loses no write.
	SyncsEachWrite bool
	// OneAddress is set for a primary and a replica behind one address. Lags and Gap describe their failover.
	OneAddress, Lags bool
	Gap              time.Duration
	// DownAfter is the time after which a server that gives no answer is replaced.
	DownAfter time.Duration
	// HasSettings is set if we recommend settings for its client against a dead server, and can run it with them.
	HasSettings bool
	// SkipsDatabase is set if another lock of the test gets the faults of the database, which do not depend on the lock.
	SkipsDatabase bool
	// Second is a server that has the lock, besides the first one or the leader. It is "" if there is none.
	Second string
}

// SetupOf describes the servers of a column.
func SetupOf(c *deployment.Deployment) Setup {
	s, sys := c.Scenario(), c.System
	isRedis := sys.Service == cluster.KindRedis
	on := Setup{
		HasMinority: len(s.NodesIn(scenario.RoleMinority, faults.Kind{})) > 0,
		HasVotes:    sys.Quorum() > 1, HasReplicas: isRedis && sys.Replicas > 0, HasSentinel: sys.Sentinels > 0,
		IsRedis: isRedis, IsSharded: sys.Sharded, HasLeader: !isRedis && sys.Nodes > 1,
		FailsOver: sys.Replicas > 0 || sys.Elects, PausesWrites: c.Setup.PauseWrites, EndsWithConnection: c.IsPostgres(),
		Down: c.Setup.RestartDelay, DownAfter: c.Setup.DownAfter,
		SyncsEachWrite: !isRedis || c.Setup.Persistence == cluster.PersistAlways,
	}
	on.HasSettings = !sys.OneAddress && Recommended(c) != ""
	on.HasPeers = on.FailsOver && !sys.OneAddress && !c.IsPostgres()
	on.HasOperator = on.HasSentinel || sys.Elects
	on.HasDisk = sys.Durable || on.HasReplicas || isRedis && c.Setup.Persistence != cluster.PersistNone
	if a := c.Setup.Address; a != nil {
		on.OneAddress, on.Lags, on.Gap = true, a.Lags, a.Gap
	}
	if sys.Elects { // a new member can join only after an election
		on.Down = Failover(c)
	}
	switch {
	case on.HasLeader:
		on.Second = faults.Follower
	case sys.Replicas > 0:
		on.Second = s.NodesIn(scenario.RoleReplicas, faults.Kind{})[0]
	case on.HasVotes:
		on.Second = scenario.NodeName(1)
	}
	return on
}

// Recommended returns the text of a column with the settings that we recommend against a dead server, or "".
func Recommended(c *deployment.Deployment) string {
	cures := c.Cures(c.Trouble())
	if cures == nil {
		return ""
	}
	return cures[len(cures)-1].Lock
}

// Election is the time that a failover takes after the down-after.
const Election = 2 * time.Second

// Failover returns how long the servers of a column need to replace one of them.
func Failover(c *deployment.Deployment) time.Duration {
	if c.System.Elects { // an election begins after up to two timeouts
		return 2*c.Setup.DownAfter + Election/2
	}
	if c.Setup.StockTimers { // the first PING, the question to the others and INFO each wait for a second
		return c.Setup.DownAfter + 2*Election
	}
	return c.Setup.DownAfter + Election
}
