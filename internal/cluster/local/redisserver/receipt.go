package redisserver

import (
	"context"
	"strings"

	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/protocol/resp"
)

// receipt finds out whether a server has told a client that it has synced again. A power cut must
// not take away such writes.
//
// WAITAOF answers for the last write of its connection. So a receipt writes once after an fsync, and
// keeps the connection. If this write is not confirmed, no later one is.
type receipt struct {
	conn  *wire.Conn
	calls string // the server's statistics of WAITAOF at the start
}

// turnsToConfirm is enough turns of the server's event loop to confirm a write without a sync.
const turnsToConfirm = 4

// newReceipt deletes a key that exists, early in the second of a sync. It returns nil if the server has no
// WAITAOF, or confirms that write at once. Such a server, like Valkey 9.1, confirms writes that are not on disk.
func newReceipt(ctx context.Context, login wire.Login, addr, key string) (*receipt, error) {
	conn, err := wire.Connect(context.WithoutCancel(ctx), login, addr)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, conn.Close)()
	r := &receipt{conn: conn}
	_, err = r.synced(ctx)
	isUseless := err != nil && strings.Contains(err.Error(), "unknown command")
	if err == nil || isUseless {
		err = conn.Client.Del(ctx, key).Err()
	}
	for turn := 0; turn < turnsToConfirm && err == nil && !isUseless; turn++ {
		isUseless, err = r.synced(ctx)
	}
	if err == nil {
		r.calls, _, err = r.waits(ctx)
	}
	if err != nil || isUseless {
		conn.Close()
		return nil, err
	}
	return r, nil
}

// given reports whether a client has used WAITAOF, and the server confirms a new sync.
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
	clients, err := r.conn.Client.ClientList(ctx).Result()
	if err != nil {
		return "", false, err
	}
	for client := range strings.Lines(clients) {
		waiting = waiting || strings.Contains(client, " flags=b") && strings.Contains(client, " cmd=waitaof ")
	}
	info, err := r.conn.Client.Info(ctx, "commandstats").Result()
	return resp.Info(info)["cmdstat_waitaof"], waiting, err
}

func (r *receipt) synced(ctx context.Context) (bool, error) {
	const noWait = 0 // the number of syncs to wait for
	counts, err := r.conn.Client.Do(ctx, "WAITAOF", noWait, noWait, 0).Int64Slice()
	return len(counts) > 0 && counts[0] > 0, err
}
