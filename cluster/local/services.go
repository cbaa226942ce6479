package local

import (
	"context"
	"fmt"

	"lockchaos/cluster"
	"lockchaos/cluster/local/etcd"
	"lockchaos/cluster/local/kubernetes"
	"lockchaos/cluster/local/links"
	"lockchaos/cluster/local/nats"
	"lockchaos/cluster/local/postgres"
	"lockchaos/cluster/local/redisserver"
	"lockchaos/cluster/local/service"
	"lockchaos/cluster/local/zookeeper"
)

// services returns all kinds of server except Redis, whose nodes also have roles and clocks. The
// template may be nil if the caller starts no server.
func services(template *postgres.Template) []service.Service {
	return []service.Service{
		postgres.Service(template),
		etcd.Service,
		nats.Service,
		zookeeper.Service,
		kubernetes.Service,
	}
}

// newServer returns the server of a node, without starting it.
func (c *Cluster) newServer(spec cluster.NodeSpec) (service.Server, error) {
	if spec.Kind == cluster.KindRedis {
		redis, err := redisserver.Find()
		if err != nil {
			return nil, err
		}
		c.nodes[spec.Name] = newNode(c.machine, c, spec, redis)
		return c.nodes[spec.Name], nil
	}
	if c.groups[spec.Kind] == nil {
		c.groups[spec.Kind] = &service.Group{Dir: c.dir, Logs: c.logs, Mark: c.machine.work.Dir, Spawn: c.machine.spawn, Login: c.login}
	}
	return c.machine.services[spec.Kind].New(c.groups[spec.Kind], spec.Name)
}

// upServers starts all servers that run on this machine.
func (c *Cluster) upServers(ctx context.Context) error {
	var list []service.Server
	for _, spec := range c.spec.Nodes {
		if c.elsewhere(spec.Name) {
			continue
		}
		s, err := c.newServer(spec)
		if err != nil {
			return err
		}
		c.servers[spec.Name], c.families[spec.Name] = s, &processList{}
		list = append(list, s)
	}
	return each(list, func(s service.Server) error { return s.Open(ctx) })
}

// control calls f with the server of a node, which must run on this machine.
func (c *Cluster) control(name string, f func(service.Server) (string, error)) (string, error) {
	s, ok := c.servers[name]
	if !ok {
		return "", fmt.Errorf("unknown node %q; %s", name, c.members())
	}
	return f(s)
}

// protocolOf returns the protocol of a node, which may run on another machine.
func (c *Cluster) protocolOf(node string) links.Protocol {
	for _, n := range c.spec.Nodes {
		if s, ok := c.machine.services[n.Kind]; ok && n.Name == node {
			return links.Protocol{Name: s.Name, Probe: s.Probe.With(c.login)}
		}
	}
	return links.Protocol{Name: "Redis", Commands: true, Probe: c.login.Ping}
}

// noRedis returns an error if a node is no Redis server.
func (c *Cluster) noRedis(node string) error {
	if p := c.protocolOf(node); !p.Commands {
		return fmt.Errorf("node %s is a %s server and accepts no Redis commands", node, p.Name)
	}
	return nil
}

func (c *Cluster) PauseNode(ctx context.Context, name string) (string, error) {
	return c.control(name, func(s service.Server) (string, error) { return s.Pause(ctx) })
}

func (c *Cluster) ResumeNode(ctx context.Context, name string) (string, error) {
	return c.control(name, func(s service.Server) (string, error) { return s.Resume(ctx) })
}

// CrashNode kills a node. Its port stays reserved and refuses connections.
func (c *Cluster) CrashNode(ctx context.Context, name string) (string, error) {
	return c.control(name, func(s service.Server) (string, error) { return s.Crash(ctx) })
}

// StartNode starts a node after a crash, on its old port and with its files.
func (c *Cluster) StartNode(ctx context.Context, name string) (string, error) {
	return c.control(name, func(s service.Server) (string, error) {
		return c.Starting(ctx, name, func() (string, error) { return s.Restart(ctx) })
	})
}

func (c *Cluster) NodeLog(name string) (string, error) {
	return c.control(name, func(s service.Server) (string, error) { return s.LogFile(), nil })
}

// NodeAddr returns the address of a node itself, not of a link to it. A restart does not change it.
func (c *Cluster) NodeAddr(name string) (string, error) {
	if f, ok := c.forwarders[name]; ok {
		return f.Addr(), nil
	}
	return c.control(name, service.Server.Addr)
}
