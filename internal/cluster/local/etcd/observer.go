package etcd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/history"
)

// Observer watches all keys at each member. All members apply the same changes in the same order.
// So each change is recorded when the first member reports it.
//
// A lock is a set of keys with one prefix, one key for each client that wants the lock. The client
// with the oldest key has the lock, as in the package concurrency of etcd's client.
//
// A lock can also be a Lease object of Kubernetes, which stores its objects in etcd.
type Observer struct {
	service.Target
	Lease bool // Key names a Lease; otherwise the keys of the lock begin with Key and a slash

	clients []*clientv3.Client // one for each member
	cancel  context.CancelFunc
	done    sync.WaitGroup

	mu       sync.Mutex
	progress sync.Cond // signals a new revision
	revision int64     // the last revision that was handled
	after    int64     // number of an event in the history; every change that is not handled yet came after this event
	waiting  []waiting // the keys of the lock, the oldest first
	lease    lease     // the last version of the Lease
}

// waiting is the key of a client that has the lock or waits for it.
type waiting struct {
	key   string
	lease clientv3.LeaseID
}

// drainLimit is the time limit for a member to answer, and to report its last changes.
const drainLimit = time.Second

// Open begins to record the changes of the lock.
func (o *Observer) Open(ctx context.Context) error {
	o.progress.L = &o.mu
	for _, m := range o.Members {
		addr, err := m.Addr()
		if err != nil {
			return err
		}
		c, err := clientv3.New(clientv3.Config{Endpoints: []string{addr}, Logger: zap.NewNop()})
		if err != nil {
			return fmt.Errorf("node %s: %w", m.Name, err)
		}
		o.clients = append(o.clients, c)
	}
	now, err := o.clients[0].Get(ctx, o.Key+"/", clientv3.WithPrefix(), clientv3.WithLimit(1)) // Get succeeds only when most members are up
	if err != nil {
		return fmt.Errorf("etcd is not ready: %w", err)
	}
	if len(now.Kvs) > 0 {
		return errors.New("a new etcd cluster already has keys of the lock")
	}
	o.revision = now.Header.Revision
	o.record(history.ChangeFound, "", "")
	watch, cancel := context.WithCancel(context.Background())
	o.cancel = cancel
	for _, c := range o.clients {
		changes := c.Watch(watch, "\x00", clientv3.WithFromKey(), clientv3.WithRev(o.revision+1))
		o.done.Go(func() {
			for r := range changes {
				o.handle(c, r.Events)
			}
		})
	}
	return nil
}

func (o *Observer) Close() {
	if o.cancel != nil {
		o.cancel()
	}
	for _, c := range o.clients {
		_ = c.Close()
	}
	o.done.Wait()
}

// handle records the changes that no member has reported before.
func (o *Observer) handle(from *clientv3.Client, events []*clientv3.Event) {
	o.mu.Lock()
	defer o.mu.Unlock()
	last := o.revision
	for _, e := range events {
		if e.Kv.ModRevision > last { // one revision can have several changes
			o.revision = e.Kv.ModRevision
			o.apply(from, e)
		}
	}
	o.progress.Broadcast()
}

func (o *Observer) apply(from *clientv3.Client, e *clientv3.Event) {
	key := string(e.Kv.Key)
	if o.Lease {
		if key == leases+o.Key {
			o.applyLease(e.Kv.Value)
		}
		return
	}
	if !strings.HasPrefix(key, o.Key+"/") {
		return
	}
	if e.Type == mvccpb.PUT {
		if e.IsCreate() {
			o.waiting = append(o.waiting, waiting{key, clientv3.LeaseID(e.Kv.Lease)})
			if len(o.waiting) == 1 {
				o.record(history.ChangeSet, key, "")
			}
		}
		return
	}
	for i, w := range o.waiting {
		if w.key != key {
			continue
		}
		o.waiting = append(o.waiting[:i:i], o.waiting[i+1:]...)
		if i == 0 {
			o.record(o.causeOfEnd(from, w.lease), key, "")
			if len(o.waiting) > 0 {
				o.record(history.ChangeSet, o.waiting[0].key, "")
			}
		}
		return
	}
}

// causeOfEnd returns how a key was removed: with its expired lease, or by a client. It first asks the member that
// has reported the removal, because another may be cut off from the leader.
func (o *Observer) causeOfEnd(reporter *clientv3.Client, lease clientv3.LeaseID) string {
	ctx, cancel := context.WithTimeout(context.Background(), drainLimit)
	defer cancel()
	for _, c := range append([]*clientv3.Client{reporter}, o.clients...) {
		if o.Members[slices.Index(o.clients, c)].Down() {
			continue
		}
		r, err := c.TimeToLive(ctx, lease)
		if err != nil { // another member may answer
			continue
		}
		if r.TTL >= 0 { // in whole seconds; -1 if the lease has expired
			return history.ChangeDelete
		}
		break
	}
	return history.ChangeExpire
}

func (o *Observer) record(how, owner, by string) {
	o.Record(owner, by, history.Change{How: how, After: o.after, Session: true, Start: 1, Offset: o.revision})
}

// Drain waits until the changes that the members have made so far are recorded.
func (o *Observer) Drain() {
	seq, _ := o.Rec.Last()
	ctx, cancel := context.WithTimeout(context.Background(), drainLimit)
	defer cancel()
	var has int64
	var mu sync.Mutex
	var asked sync.WaitGroup
	for i, m := range o.Members {
		if m.Down() {
			continue
		}
		asked.Go(func() {
			r, err := o.clients[i].Get(ctx, o.Key, clientv3.WithSerializable(), clientv3.WithCountOnly())
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				has = max(has, r.Header.Revision)
			}
		})
	}
	asked.Wait()
	o.mu.Lock()
	defer o.mu.Unlock()
	defer context.AfterFunc(ctx, func() {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.progress.Broadcast()
	})()
	for o.revision < has && ctx.Err() == nil {
		o.progress.Wait()
	}
	if o.revision >= has && has > 0 {
		o.after = max(o.after, seq)
	}
}
