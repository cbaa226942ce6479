package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"lockchaos/internal/sys/concurrent"
)

// Master returns the node that most of the running Sentinels call the master.
func (c *Cluster) Master(context.Context) (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	master, _, err := c.agreedMaster()
	return master, err
}

// agreedMaster returns the master according to most of the running Sentinels, and one of these
// Sentinels. mu is held.
func (c *Cluster) agreedMaster() (master, by string, err error) {
	if c.group == nil {
		return "", "", errors.New("there are no Sentinels in this cluster")
	}
	running := slices.DeleteFunc(slices.Clone(c.group.sentinels), func(name string) bool { return !c.servers[name].runs() })
	votes := map[string]int{}
	for _, name := range running {
		master := c.servers[name].monitor.Address()
		votes[master]++
		if 2*votes[master] > len(running) {
			return master, name, nil
		}
	}
	return "", "", fmt.Errorf("the Sentinels do not agree on a master (%d Sentinels, %d running)", len(c.group.sentinels), len(running))
}

// AwaitFailover waits for a master other than old. The Sentinels and the new master itself must
// confirm it.
func (c *Cluster) AwaitFailover(ctx context.Context, old string) (string, error) {
	was, err := c.server(old)
	if err != nil {
		return "", err
	}
	for {
		proof, err := c.failoverProof(was)
		if err == nil {
			return proof, nil
		}
		if end := concurrent.Sleep(ctx, c.timers[""].Align(10*time.Millisecond)); end != nil {
			return "", fmt.Errorf("no failover from %s: %w; %w", old, end, err)
		}
	}
}

// failoverProof returns the proof that another node than old is now the master.
func (c *Cluster) failoverProof(old *server) (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	name, by, err := c.agreedMaster()
	if err != nil {
		return "", err
	}
	now := c.servers[name]
	if now == old || !now.runs() || now.replication.master != "" {
		return "", fmt.Errorf("the Sentinels report %s, which is the old master or not a master yet", name)
	}
	return fmt.Sprintf("+switch-master from %s: the master was %s (run id %.8s…) and is %s (run id %.8s…, role master)",
		by, old.name, old.node.RunID(), name, now.node.RunID()), nil
}

// OnSwitch calls f whenever a Sentinel tells its clients of a new master.
func (c *Cluster) OnSwitch(f func(sentinel, master string)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.onSwitch = f
}
