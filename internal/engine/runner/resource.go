package runner

import (
	"context"
	"errors"
	"slices"

	"github.com/redis/go-redis/v9"

	"lockchaos/faults"
	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/scenario"
	"lockchaos/workloads"
	"lockchaos/workloads/resource"
	"lockchaos/workloads/workload"
)

// resourceNode is the node of the resource that the lock protects. It must not lose data.
func (r Run) resourceNode() cluster.NodeSpec {
	if r.Scenario.Resource == scenario.ResourcePostgres {
		return cluster.NodeSpec{Name: cluster.Resource, Kind: cluster.KindPostgres, Standby: r.Scenario.Standby()}
	}
	isHit := slices.ContainsFunc(r.Scenario.Faults, func(f faults.Spec) bool {
		kind, _ := faults.Of(f)
		return !kind.Link() && slices.Contains(f.Nodes, cluster.Resource)
	})
	if r.World == scenario.Local && !isHit { // its file would cost a write for each operation
		return cluster.NodeSpec{Name: cluster.Resource, Persistence: cluster.PersistNone}
	}
	return cluster.NodeSpec{Name: cluster.Resource, Persistence: cluster.PersistEverySec}
}

// Redis is a cluster that can store the resource in a Redis node.
type Redis interface {
	// Client returns a client that uses the link from a host to a node. It sends each command once.
	Client(host, node string) *redis.Client
	// Direct returns a client that uses no link, so no fault of a link affects it.
	Direct(node string) *redis.Client
}

// Postgres is a cluster that can store the resource in a PostgreSQL database.
type Postgres interface {
	// Postgres creates the resource of a workload. done closes its connections.
	Postgres(ctx context.Context, w workload.Workload, form string, hosts []string) (res resource.Resource, done func(), err error)
}

// resource creates the protected resource. done closes its connections.
func (r Run) resource(ctx context.Context, c Cluster) (res resource.Resource, done func(), err error) {
	w, err := workloads.Find(r.Scenario.Workload.Kind)
	if err != nil {
		return nil, nil, err
	}
	if r.Scenario.Resource == scenario.ResourcePostgres {
		server, ok := c.(Postgres)
		if !ok {
			return nil, nil, errors.New("a PostgreSQL resource needs real servers")
		}
		return server.Postgres(ctx, w, r.Guard, r.Scenario.HostNames())
	}
	server, ok := c.(Redis)
	if !ok {
		return nil, nil, errors.New("a Redis resource needs Redis nodes")
	}
	links := map[string]*redis.Client{}
	for _, h := range r.Scenario.HostNames() {
		links[h] = server.Client(h, cluster.Resource)
	}
	res, err = resource.NewRedis(ctx, w, r.Guard, cluster.Key(c, ""), func(host string) *redis.Client { return links[host] }, server.Direct(cluster.Resource))
	return res, func() {}, err
}
