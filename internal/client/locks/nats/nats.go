// Package nats adds the client of the lock system nats. There is no published library, so the
// client follows the documentation: the lock is a key in a bucket of JetStream.
package nats

import (
	"context"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/nats-io/nuid"

	"lockchaos/internal/client/locks"
)

// Bucket is the name of the bucket that stores the lock. It must exist before a client starts.
const Bucket = "locks"

func init() { locks.Clients["nats"] = open }

type locker struct {
	locks.Settings
	conn   *nats.Conn
	bucket jetstream.KeyValue // the TTL of its entries is the lease
}

func open(c locks.Settings) (locks.Locker, error) {
	conn, err := nats.Connect(strings.Join(c.Nodes, ","))
	if err != nil {
		return nil, failed(err, locks.ErrUnavailable)
	}
	js, err := jetstream.New(conn)
	if err != nil {
		return nil, err
	}
	bucket, err := js.KeyValue(context.Background(), Bucket)
	if err != nil {
		conn.Close()
		return nil, failed(err, locks.ErrUnavailable)
	}
	return &locker{c, conn, bucket}, nil
}

func (l *locker) Close() error {
	l.conn.Close()
	return nil
}

// Acquire tries once.
func (l *locker) Acquire(ctx context.Context) (*locks.Grant, error) {
	owner, until := nuid.Next(), time.Now().Add(l.TTL)
	revision, err := l.bucket.Create(ctx, l.Name, []byte(owner))
	if err != nil {
		return nil, failed(err, locks.ErrRefused)
	}
	if !time.Now().Before(until) {
		return nil, &locks.Error{Kind: locks.ErrTooLate}
	}
	token := int64(revision)
	extend := func(ctx context.Context) (time.Time, error) {
		until := time.Now().Add(l.TTL)
		r, err := l.bucket.Update(ctx, l.Name, []byte(owner), revision)
		if err != nil {
			return time.Time{}, failed(err, locks.ErrLost)
		}
		revision = r
		return until, nil
	}
	release := func(ctx context.Context) error {
		return failed(l.bucket.Delete(ctx, l.Name, jetstream.LastRevision(revision)), locks.ErrLost)
	}
	g := locks.NewGrant(until, extend, release)
	g.Owner, g.Token = owner, token
	return g, nil
}

// failed converts an error of the client. If the revisions conflict, the result has the given kind.
func failed(err, kind error) error {
	return locks.Classify(err, kind, jetstream.ErrKeyExists, jetstream.ErrKeyRevisionMismatch)
}
