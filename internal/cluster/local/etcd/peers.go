package etcd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/local/wire"
)

// This file joins the members: their links, their first leader, and the replacement of a lost disk.

func serversOf(g *service.Group) (all []*server) {
	for _, n := range g.Nodes {
		if s, ok := n.Server.(*server); ok {
			all = append(all, s)
		}
	}
	return all
}

func assemble(ctx context.Context, g *service.Group) error {
	all := serversOf(g)
	for _, s := range all {
		if err := s.link(); err != nil {
			return fmt.Errorf("node %s: %w", s.Name, err)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, process.ReadyTimeout)
	defer cancel()
	if err := persist(ctx, all[0].lead); err != nil {
		return fmt.Errorf("node %s did not become the leader: %w", all[0].Name, err)
	}
	return nil
}

// PeerAddr implements service.Peer.
func (s *server) PeerAddr() string { return s.Peer.Addr() }

// link leads the connections between members through links. All members dial the same name for a peer, but each
// finds another socket under it in its own directory:
//
//	n2 ─► socket "n1" in the directory of n2 ─► link n2→n1 ─► PeerAddr of n1 ─► socket "n1" in the directory of n1
func (s *server) link() error {
	if !s.spec.Linked {
		return nil
	}
	in, err := net.Listen("tcp4", s.PeerAddr())
	if err != nil {
		return err
	}
	s.forward(in, dialer(s.socket(s.Peer)))
	for _, far := range serversOf(s.group) {
		if far == s {
			continue
		}
		addr, err := s.group.Via(s.Name, far.Name)
		if err != nil {
			return err
		}
		out, err := listen(s.socket(far.Peer))
		if err != nil {
			return err
		}
		s.forward(out, func(ctx context.Context) (net.Conn, error) { return wire.DialFrom(ctx, "", addr) })
	}
	return nil
}

func (s *server) forward(l net.Listener, enter func(context.Context) (net.Conn, error)) {
	s.doors = append(s.doors, l)
	go service.Forward(context.Background(), l, enter) // the connections end with their members
}

// persist repeats a step until it succeeds. An election can lose any request, so each try has a time limit.
func persist(ctx context.Context, step func(context.Context) error) error {
	var last error
	err := process.Poll(ctx, func() (bool, error) {
		once, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		err := step(once)
		if err == nil || last == nil || ctx.Err() == nil { // a try that ctx cuts short would hide the cause
			last = err
		}
		return err == nil, nil
	})
	return errors.Join(err, last)
}

// ask calls f with a client of this member alone.
func (s *server) ask(f func(*clientv3.Client) error) error {
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{s.Port.Addr()}, Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	defer c.Close()
	return f(c)
}

func (s *server) peerURL() string { return "unix://" + s.Peer.Addr() }

// find returns the id of a member, or 0.
func find(members []*etcdserverpb.Member, s *server) uint64 {
	for _, m := range members {
		if m.PeerURLs[0] == s.peerURL() {
			return m.ID
		}
	}
	return 0
}

// lead returns nil if this member is the leader. Otherwise it asks the leader to hand over, and returns an error.
func (s *server) lead(ctx context.Context) error {
	return s.ask(func(c *clientv3.Client) error {
		list, err := c.MemberList(ctx)
		if err != nil {
			return err
		}
		status, err := etcdserverpb.NewMaintenanceClient(c.ActiveConnection()).Status(ctx, &etcdserverpb.StatusRequest{})
		if err != nil || status.Leader == status.Header.MemberId {
			return err
		}
		for _, other := range serversOf(s.group) {
			if find(list.Members, other) == status.Leader {
				err = other.ask(func(c *clientv3.Client) error {
					_, err := c.MoveLeader(ctx, status.Header.MemberId)
					return err
				})
			}
		}
		return errors.Join(errors.New("another member leads"), err)
	})
}

// replace removes this member from its cluster and adds it anew, as the documentation of etcd asks after the
// loss of a disk. With its old id, the member would have forgotten its votes.
func (s *server) replace(ctx context.Context) error {
	return persist(ctx, func(ctx context.Context) error {
		for _, other := range serversOf(s.group) {
			if !other.Down() {
				return other.ask(func(c *clientv3.Client) error { return s.replaceAt(ctx, c) })
			}
		}
		return errors.New("no other member runs")
	})
}

func (s *server) replaceAt(ctx context.Context, c *clientv3.Client) error {
	if _, err := c.Get(ctx, "leader"); err != nil { // a read waits for the election, whereas a change may get lost in it
		return err
	}
	list, err := c.MemberList(ctx)
	if err != nil {
		return err
	}
	if id := find(list.Members, s); id != 0 {
		if _, err := c.MemberRemove(ctx, id); err != nil {
			return err
		}
	}
	_, err = c.MemberAdd(ctx, []string{s.peerURL()})
	return err
}
