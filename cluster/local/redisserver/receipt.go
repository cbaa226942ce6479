package redisserver

import (
	"context"
	"strings"

	"lockchaos/cluster/local/wire"
)

// receipt finds out whether a server has told a client that it has synced again. A power cut must
// not take away such writes.
//
// WAITAOF answers for the last write of its connection. So a receipt writes once after an fsync, and
// keeps the connection. If this write is not confirmed, no later one is.
type receipt struct {
	conn  *wire.Conn
	calls string // the server's statistics of WAITAOF before that write
}

// newReceipt deletes a key that exists. It returns nil if the server has no WAITAOF.
func newReceipt(ctx context.Context, login wire.Login, addr, key string) (*receipt, error) {
	conn, err := login.Connect(context.WithoutCancel(ctx), addr)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, conn.Close)()
	r := &receipt{conn: conn}
	_, err = r.synced(ctx)
	lacks := err != nil && strings.Contains(err.Error(), "unknown command")
	if err == nil || lacks {
		r.calls, _, err = r.waits(ctx)
	}
	if err == nil {
		err = conn.Del(ctx, key).Err()
	}
	if err != nil || lacks {
		conn.Close()
		return nil, err
	}
	return r, nil
}

// given reports whether a client has used WAITAOF, and the server confirms a new sync. The second
// alone is not enough, because some servers confirm each write long before they sync it.
func (r *receipt) given(ctx context.Context) (bool, error) {
	if r == nil {
		return false, nil
	}
	defer context.AfterFunc(ctx, r.conn.Close)()
	calls, waiting, err := r.waits(ctx)
	if err != nil || calls == r.calls && !waiting {
		return false, err
	}
	return r.synced(ctx)
}

// waits returns the statistics of WAITAOF, which omit a call until it ends, and whether a client is
// in such a call.
func (r *receipt) waits(ctx context.Context) (calls string, waiting bool, err error) {
	clients, err := r.conn.ClientList(ctx).Result()
	if err != nil {
		return "", false, err
	}
	for client := range strings.Lines(clients) {
		waiting = waiting || strings.Contains(client, " flags=b") && strings.Contains(client, " cmd=waitaof ")
	}
	info, err := r.conn.Info(ctx, "commandstats").Result()
	return wire.Fields(info)["cmdstat_waitaof"], waiting, err
}

func (r *receipt) synced(ctx context.Context) (bool, error) {
	const noWait = 0 // the number of syncs to wait for
	counts, err := r.conn.Do(ctx, "WAITAOF", noWait, noWait, 0).Int64Slice()
	return len(counts) > 0 && counts[0] > 0, err
}
