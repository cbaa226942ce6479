package remote

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/cluster"
	"lockchaos/cluster/local"
	"lockchaos/cluster/local/outside"
	"lockchaos/history"
	"lockchaos/internal/concurrent"
)

// Staging is a plain server whose address may move to other servers during a run. It keeps the locks of any number of runs.
//
// Nothing observes these locks. Each connection of a host gets a new one to the address, and its commands pass unchanged.
// So an outage depends only on the client of the host.
type Staging struct {
	machine *local.Machine
	plains  *plainServers
	server  *plainServer

	stop    context.CancelFunc
	watcher sync.WaitGroup
	mu      sync.Mutex
	moved   []time.Time
}

// OpenStaging checks a server. If runs cannot use it, or if it refuses the login, the error is an *UnfitError.
func OpenStaging(ctx context.Context, m *local.Machine, at Target) (*Staging, error) {
	d, err := at.dialer()
	if err != nil {
		return nil, unfit("%s: %v", at, err)
	}
	at.forget()
	s := &Staging{machine: m, plains: newPlainServers()}
	s.server = &plainServer{name: "staging", plain: at.Plain, dial: d, client: redis.NewClient(clientOptions(d))}
	defer s.server.client.Close()
	if err := s.check(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", at, explained(err)), s.deleteKeys())
	}
	ctx, s.stop = context.WithCancel(context.WithoutCancel(ctx))
	s.watcher.Go(func() { s.watchName(ctx) })
	return s, nil
}

// check needs only the commands of a lock, because a relay may know no others.
func (s *Staging) check(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, sweepLimit)
	defer cancel()
	if err := s.server.client.Ping(ctx).Err(); err != nil {
		return err
	}
	s.server.facts, _ = s.server.ask(ctx)
	if err := s.server.facts.check(); err != nil {
		return err
	}
	return s.server.tryCommands(ctx, s.plains.nextPrefix())
}

// explained turns the errors that the user's flags cause into an *UnfitError.
func explained(err error) error {
	says := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(err.Error(), w) })
	}
	_, isUntrusted := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case says("NOAUTH"):
		return unfit("it needs a password: set %s, or use --password-file", PasswordVariable)
	case says("WRONGPASS", "invalid password", "without any password", "DB index"):
		return unfit("%v", err)
	case isUntrusted:
		return unfit("%v. Name the file of its authority with --redis-ca", err)
	case says("MOVED ", "CROSSSLOT", "CLUSTERDOWN"):
		return inCluster
	case says("READONLY"):
		return isReplica
	case says("certificate required", "bad certificate"):
		return unfit("%v. It needs a certificate of the client: add --redis-cert and --redis-key", err)
	case says("TLS with"):
		return fmt.Errorf("%w. If the server has no TLS, use redis://", err)
	case says("EOF", "connection reset", "i/o timeout"):
		return fmt.Errorf("%w. If the server needs TLS, use rediss://", err)
	}
	return err
}

// Describe names the product and its version.
func (s *Staging) Describe() string { return s.server.describe() }

// Warnings describes normal behaviour of the server that may look like a fault.
func (s *Staging) Warnings() []string {
	if keys := s.server.facts.evictable(); keys != "" {
		return []string{fmt.Sprintf("your Redis has the maxmemory-policy %s: it may evict %s when its memory is full", s.server.facts.policy, keys)}
	}
	return nil
}

// Up starts the resource and the links of a run. Its only lock node is the staging server.
func (s *Staging) Up(ctx context.Context, spec cluster.Spec) (*StagingCluster, error) {
	spec.KeyPrefix, spec.Password = s.plains.nextPrefix(), rand.Text()
	node := spec.Nodes[0].Name
	c, err := s.machine.UpWith(ctx, spec, local.Outside{Servers: map[string]outside.Server{node: s.server.outside()}})
	if err != nil {
		return nil, err
	}
	return &StagingCluster{c, node, spec.Lock}, nil
}

// StagingCluster is the cluster of a run on a Staging.
type StagingCluster struct {
	*local.Cluster
	node, lock string
}

// Record records only that the changes of the lock are unknown.
func (c *StagingCluster) Record(_ context.Context, rec *history.Recorder) error {
	rec.Add(history.Event{Kind: history.Record, Node: c.node, Lock: c.lock, Change: &history.Change{How: history.ChangeBlind}})
	return nil
}

// Unseen reports that others cause faults, which the history lacks.
func (*StagingCluster) Unseen() bool { return true }

// watchName notes when the name of the server keeps none of its IP addresses.
func (s *Staging) watchName(ctx context.Context) {
	name, _, _ := net.SplitHostPort(s.server.plain.Server)
	var known []string
	for net.ParseIP(name) == nil {
		now, err := net.DefaultResolver.LookupHost(ctx, name)
		if err == nil {
			s.compare(known, now)
			known = now
		}
		if concurrent.Sleep(ctx, time.Second) != nil {
			return
		}
	}
}

func (s *Staging) compare(before, now []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if before != nil && !slices.ContainsFunc(now, func(ip string) bool { return slices.Contains(before, ip) }) {
		s.moved = append(s.moved, time.Now())
	}
}

// NameMoved returns the times at which the name of the server began to lead to other IP addresses.
func (s *Staging) NameMoved() []time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.moved)
}

// Close deletes the keys of all runs from the server to which the address leads now.
func (s *Staging) Close() error {
	s.stop()
	s.watcher.Wait()
	return s.deleteKeys()
}

// deleteKeys waits for the end of a failover. It also finds the keys of a library that puts a word before our prefix.
func (s *Staging) deleteKeys() error {
	pattern := "*" + cluster.KeyPattern(s.plains.session)
	for began := time.Now(); s.server.wrote; time.Sleep(time.Second) {
		err := s.sweepAnew(pattern)
		if err == nil {
			break
		}
		if refusedByACL(err) || time.Since(began) > sweepLimit {
			return fmt.Errorf("%s: keys %s may be left: %w", s.server.plain.Server, pattern, err)
		}
	}
	return nil
}

// sweepAnew uses a new connection, because an old one may lead to an old primary. Only each command has a time limit.
func (s *Staging) sweepAnew(pattern string) error {
	ctx, server := context.Background(), *s.server
	server.client = redis.NewClient(clientOptions(server.dial))
	defer server.client.Close()
	if err := server.client.Unlink(ctx, s.plains.session+"0}:primary").Err(); err != nil { // a replica may lack some keys
		return err
	}
	return server.sweep(ctx, pattern)
}
