package local

import (
	"context"
	"fmt"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/postgres"
	"lockchaos/workloads/resource"
	database "lockchaos/workloads/resource/postgres"
	"lockchaos/workloads/workload"
)

func (m *Machine) PostgresVersion(ctx context.Context) (string, error) {
	return postgres.Version(ctx)
}

// PreparePostgres creates the PostgreSQL template in advance. It takes about a second.
func (m *Machine) PreparePostgres(ctx context.Context) error {
	_, err := m.template.Get(ctx)
	return err
}

// Postgres creates the resource of a workload in a PostgreSQL node. done closes its connections.
func (c *Cluster) Postgres(ctx context.Context, w workload.Workload, form string, hosts []string) (res resource.Resource, done func(), err error) {
	addrs := map[string]string{}
	for _, h := range hosts {
		if addrs[h], err = c.LinkAddr(h, cluster.Resource); err != nil {
			return nil, nil, fmt.Errorf("resource: %w", err)
		}
	}
	direct, err := c.NodeAddr(cluster.Resource)
	if err != nil {
		return nil, nil, fmt.Errorf("resource: %w", err)
	}
	r, err := database.New(ctx, w, form, addrs, direct, c.Password())
	if err != nil {
		return nil, nil, err
	}
	return r, r.Close, nil
}

// CutStandby implements cluster.StandbyControl.
func (c *Cluster) CutStandby(ctx context.Context, node string) (string, error) {
	return control(c, node, func(s *postgres.Replicated) (string, error) { return s.Cut(ctx) })
}

// PromoteStandby implements cluster.StandbyControl.
func (c *Cluster) PromoteStandby(ctx context.Context, node string) (string, error) {
	return control(c, node, func(s *postgres.Replicated) (string, error) { return s.Promote(ctx) })
}

func (c *Cluster) Password() string { return string(c.login) }

// LinkAddr returns the address at which a host reaches a node.
func (c *Cluster) LinkAddr(host, node string) (string, error) {
	l, ok := c.links[pair{host, node}]
	if !ok {
		return "", c.unknown(host, node)
	}
	return l.Addr(), nil
}
