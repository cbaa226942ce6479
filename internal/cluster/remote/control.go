package remote

import (
	"context"
	"fmt"
	"time"
)

func (c *Cluster) control(ctx context.Context, node, do string, q controlArgs) (string, error) {
	if s, ok := c.loan.nodes[node]; ok {
		if do != doJump {
			return "", needsAgent(node, do, s)
		}
		return s.jump(ctx, c.loan.prefix, q.By)
	}
	a, ok := c.agents[node]
	if !ok {
		return "", fmt.Errorf("unknown node %q", node)
	}
	return a.control(ctx, do, q)
}

// needsAgent is the error of a control that cannot act on a plain server. Scenarios with such a
// control are refused before they run.
func needsAgent(node, do string, s *plainServer) error {
	return fmt.Errorf("node %s: cannot do %s on the plain server %s: it needs an agent", node, do, s)
}

// Command sends a command to a node, not over a link. It refuses plain servers, because this
// program does not operate them.
func (c *Cluster) Command(ctx context.Context, node string, args ...any) (any, error) {
	if s, ok := c.loan.nodes[node]; ok {
		return nil, needsAgent(node, "a command", s)
	}
	return c.Cluster.Command(ctx, node, args...)
}

func (c *Cluster) PauseNode(ctx context.Context, node string) (string, error) {
	return c.control(ctx, node, doPause, controlArgs{})
}

func (c *Cluster) ResumeNode(ctx context.Context, node string) (string, error) {
	return c.control(ctx, node, doResume, controlArgs{})
}

func (c *Cluster) CrashNode(ctx context.Context, node string) (string, error) {
	return c.Killing(node, func() (string, error) { return c.control(ctx, node, doCrash, controlArgs{}) })
}

// StartNode starts a node that has ended, with its old files.
func (c *Cluster) StartNode(ctx context.Context, node string) (string, error) {
	return c.Starting(ctx, node, func() (string, error) { return c.control(ctx, node, doStart, controlArgs{}) })
}

func (c *Cluster) JumpClock(ctx context.Context, node string, by time.Duration) (string, error) {
	return c.SettingClock(node, 0, func() (string, error) { return c.control(ctx, node, doJump, controlArgs{By: by}) })
}

func (c *Cluster) SetClockRate(ctx context.Context, node string, rate float64) (string, error) {
	return c.SettingClock(node, rate, func() (string, error) { return c.control(ctx, node, doRate, controlArgs{Rate: rate}) })
}

// SyncNode waits until everything that the node has written is on disk.
func (c *Cluster) SyncNode(ctx context.Context, node string) (string, error) {
	return c.control(ctx, node, doSync, controlArgs{})
}

// CutPower kills a node, and removes from its files the data that was not yet on disk.
func (c *Cluster) CutPower(ctx context.Context, node string) (string, error) {
	return c.Killing(node, func() (string, error) { return c.control(ctx, node, doCut, controlArgs{}) })
}

// EmptyNode removes the data files of a crashed node.
func (c *Cluster) EmptyNode(ctx context.Context, node string) (string, error) {
	return c.control(ctx, node, doEmpty, controlArgs{})
}

// EvictKeys makes a node evict its keys.
func (c *Cluster) EvictKeys(ctx context.Context, node string) (string, error) {
	defer c.Settle(node)
	return c.control(ctx, node, doEvict, controlArgs{})
}

// FreeMemory ends the effect of EvictKeys.
func (c *Cluster) FreeMemory(ctx context.Context, node string) (string, error) {
	return c.control(ctx, node, doFree, controlArgs{})
}

// SlowNode delays each answer of a node by about the given latency.
func (c *Cluster) SlowNode(ctx context.Context, node string, latency time.Duration) (string, error) {
	return c.control(ctx, node, doSlow, controlArgs{By: latency})
}

// RestoreSpeed ends the effect of SlowNode.
func (c *Cluster) RestoreSpeed(ctx context.Context, node string) (string, error) {
	return c.control(ctx, node, doRestoreSpeed, controlArgs{})
}
