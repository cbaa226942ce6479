package sim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"lockchaos/internal/cluster/sim/node/resp"
)

// startTime is how long a simulated server takes to start.
const startTime = 20*time.Millisecond + 1

func (c *Cluster) PauseHost(_ context.Context, name string) (string, error) {
	return c.withHost(name, (*process).pause)
}

// ResumeHost resumes a stopped host.
func (c *Cluster) ResumeHost(_ context.Context, name string) (string, error) {
	return c.withHost(name, (*process).unpause)
}

func (c *Cluster) KillHost(_ context.Context, name string) (string, error) {
	return c.withHost(name, (*process).kill)
}

// withHost calls f with a host that has not ended, and with mu held.
func (c *Cluster) withHost(name string, f func(*process) (string, error)) (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p, ok := c.hosts[name]
	if !ok {
		return "", fmt.Errorf("unknown worker %q", name)
	}
	if p.ended {
		return "", errors.New("the process has ended")
	}
	return f(p)
}

var (
	errNodeDown = errors.New("the node is not running")
	errNodeUp   = errors.New("the node is already running")
)

// PauseNode stops a node. Messages to it must wait.
func (c *Cluster) PauseNode(_ context.Context, name string) (string, error) {
	return c.withNode(name, func(s *server) (string, error) {
		if s.down || s.paused {
			return "", errNodeDown
		}
		s.paused = true
		return "simulated process state T", nil
	})
}

// ResumeNode resumes a node, which then handles the messages that have waited.
func (c *Cluster) ResumeNode(_ context.Context, name string) (string, error) {
	return c.withNode(name, func(s *server) (string, error) {
		if s.down {
			return "", errNodeDown
		}
		s.paused = false
		if r := s.replication; r != nil {
			r.woke = true
		}
		c.catchUp(s)
		for _, do := range s.deferred {
			do()
		}
		s.deferred = nil
		return "simulated process state R", nil
	})
}

// CrashNode kills a node. All messages that wait there are lost.
func (c *Cluster) CrashNode(_ context.Context, name string) (string, error) {
	return c.kill(name, func(s *server) (string, error) {
		s.node.Crash()
		return "simulated process killed, connections refused", nil
	})
}

// kill marks a node as down, drops the messages that wait there, and calls end().
func (c *Cluster) kill(name string, end func(*server) (proof string, err error)) (string, error) {
	return c.withNode(name, func(s *server) (string, error) {
		if s.down {
			return "", errNodeDown
		}
		s.down, s.paused = true, false
		s.draining = false
		for _, m := range s.queue {
			if !m.link.isSilent() {
				m.failSoon(io.EOF)
			}
		}
		s.queue, s.deferred, s.busyUntil = nil, nil, time.Time{}
		s.crashes++
		s.disconnect()
		for _, l := range s.links {
			l.used = false
		}
		return end(s)
	})
}

// StartNode starts a crashed node again.
func (c *Cluster) StartNode(_ context.Context, name string) (string, error) {
	time.Sleep(startTime)
	return c.withNode(name, func(s *server) (string, error) {
		if !s.down {
			return "", errNodeUp
		}
		s.node.Start()
		s.down = false
		if s.replication != nil {
			s.replication.restart()
		}
		if s.monitor != nil {
			s.monitor.restart()
		}
		c.recordState(s)
		return "run id " + s.node.RunID(), nil
	})
}

func (c *Cluster) server(name string) (*server, error) {
	if s, ok := c.servers[name]; ok {
		return s, nil
	}
	return nil, fmt.Errorf("unknown node %q", name)
}

// withNode calls f with a node, and with mu held.
func (c *Cluster) withNode(name string, f func(*server) (string, error)) (string, error) {
	s, err := c.server(name)
	if err != nil {
		return "", err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	s.monitor.endNap()
	proof, err := f(s)
	for _, l := range s.links {
		l.noteChange()
	}
	return proof, err
}

// Command runs a command at a node at once, not over a link.
func (c *Cluster) Command(_ context.Context, name string, args ...any) (any, error) {
	if _, err := c.server(name); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch reply := c.runNow(newMessage(c.operator[name], words(args)...)).(type) {
	case resp.Error:
		return nil, fmt.Errorf("node %s: %v: %w", name, args[0], reply)
	case resp.Status:
		return string(reply), nil
	default:
		return reply, nil
	}
}
