package postgres

import (
	"context"
	"errors"
	"fmt"

	"lockchaos/internal/sys/concurrent"
)

// Replicated is a primary and its streaming replica behind one address, as a managed database has them.
type Replicated struct {
	*Node
	replica     *Node
	synchronous bool
}

// Open starts both servers, and waits until the replica follows.
func (r *Replicated) Open(ctx context.Context) error {
	if err := concurrent.Each([]*Node{r.Node, r.replica}, func(n *Node) error { return n.Open(ctx) }); err != nil {
		return err
	}
	if err := r.replica.follow(ctx, r.Node, r.Port.Addr(), r.synchronous); err != nil {
		return fmt.Errorf("the replica of %s does not follow it: %w", r.Name, err)
	}
	return nil
}

// Close ends both servers.
func (r *Replicated) Close() error { return errors.Join(r.replica.Close(), r.Node.Close()) }

// Cut stops the replication. The replica has each commit from before the call.
func (r *Replicated) Cut(ctx context.Context) (string, error) {
	var position string
	if err := r.query(ctx, "SELECT pg_current_wal_flush_lsn()::text", &position); err != nil {
		return "", err
	}
	if err := r.replica.await(ctx, fmt.Sprintf("SELECT pg_last_wal_receive_lsn() >= '%s'", position)); err != nil {
		return "", fmt.Errorf("the replica does not catch up: %w", err)
	}
	if err := r.replica.configure("primary_conninfo = ''"); err != nil {
		return "", err
	}
	if err := r.await(ctx, "SELECT NOT EXISTS (SELECT FROM pg_stat_replication)"); err != nil {
		return "", fmt.Errorf("the replica still follows: %w", err)
	}
	if r.synchronous {
		return r.proveWait(ctx)
	}
	return "the replica had stopped following", nil
}

// proveWait shows that the primary acknowledges no commit without its replica.
func (r *Replicated) proveWait(ctx context.Context) (string, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan error, 1)
	go func() {
		ended <- r.query(ctx, "SELECT pg_logical_emit_message(true, 'lockchaos', '')::text", new(string))
		cancel()
	}()
	if err := r.await(ctx, "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep')"); err != nil {
		return "", fmt.Errorf("a commit did not wait for the replica: %w", errors.Join(err, <-ended))
	}
	return "the replica had stopped following, and a later commit waited for it", nil
}

// Promote makes the replica the primary, which must have crashed. The links lead to the primary's port, so the
// promoted server restarts there.
func (r *Replicated) Promote(ctx context.Context) (string, error) {
	if err := r.replica.promote(ctx); err != nil {
		return "", fmt.Errorf("promote the replica: %w", err)
	}
	if _, err := r.replica.Crash(ctx); err != nil {
		return "", err
	}
	r.Dir, r.replica.Dir = r.replica.Dir, r.Dir
	if _, err := r.Server.Restart(ctx); err != nil {
		return "", err
	}
	return "the promoted replica answers at the old address", nil
}
