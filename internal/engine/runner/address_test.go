package runner

import (
	"context"
	"slices"
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/testkit/testtier"
)

// numbCluster has an address that leaves out one step of a failover.
type numbCluster struct {
	*local.Cluster
	skips string
}

func (c numbCluster) Address() cluster.Address { return numbAddress{c.Cluster.Address(), c.skips} }

type numbAddress struct {
	cluster.Address
	skips string
}

func (a numbAddress) Lead(node string) {
	if a.skips != "lead" {
		a.Address.Lead(node)
	}
}

func (a numbAddress) Disconnect(hosts ...string) int {
	if a.skips == "disconnect" {
		return 1
	}
	return a.Address.Disconnect(hosts...)
}

func (a numbAddress) Demote(ctx context.Context, node string) error {
	if a.skips == "demote" {
		return nil
	}
	return a.Address.Demote(ctx, node)
}

func (a numbAddress) Silence(ctx context.Context, node string) error {
	if a.skips == "silence" {
		return nil
	}
	return a.Address.Silence(ctx, node)
}

func TestAFailoverBehindOneAddressProvesItsEffect(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	testtier.Needs(t, testtier.Redis)
	m, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	for how, step := range map[string]string{"dropped": "disconnect", "demoted": "demote", "silent": "silence", "two-primaries": "lead"} {
		s, err := scenario.NewCatalogue(scenarios.Files).Get("managed/" + how)
		if err != nil {
			t.Fatal(err)
		}
		s.Guards, s.Order, s.Expect, s.Control = []string{"none"}, nil, nil, scenario.NoControl
		for skips, isProved := range map[string]bool{"nothing": true, step: false} {
			world := WorldOf(func(ctx context.Context, spec cluster.Spec) (numbCluster, error) {
				c, err := m.Up(ctx, spec)
				return numbCluster{c, skips}, err
			})
			if v := assess(t, world, scenario.Local, s).Verdict; hasProvedFailover(v) != isProved {
				t.Errorf("%s without %s: %+v, %q", how, skips, v.Faults, v.Reasons)
			}
		}
	}
}

// hasProvedFailover reports whether both the start and the end of the failover have their proof.
func hasProvedFailover(v *checker.Verdict) bool {
	hasFailed := slices.ContainsFunc(v.Reasons, func(reason string) bool { return strings.Contains(reason, "a new connection") })
	return !hasFailed && slices.ContainsFunc(v.Faults, func(f checker.FaultOps) bool { return f.Name == "failover" })
}
