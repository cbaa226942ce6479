package witness_test

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster/local/clock"
	"lockchaos/internal/cluster/sim/node"
	simresp "lockchaos/internal/cluster/sim/node/resp"
	"lockchaos/internal/cluster/witness"
	"lockchaos/internal/protocol/resp"
)

// serve lets a simulated node answer a connection. It stands for a server with TTLs of fields.
func serve(n *node.Node, conn net.Conn) {
	var stream resp.Stream
	session, buf := n.Connect(nil), make([]byte, 1<<16)
	for {
		size, err := conn.Read(buf)
		if err != nil {
			return
		}
		stream.Each(buf[:size], func(b []byte) (int, error) {
			words, length, err := resp.Command(b, nil)
			var args []string
			for _, w := range words {
				args = append(args, string(w))
			}
			if args[0] == "ZRANGE" { // the node has no sorted sets
				args = []string{"GET", args[1]}
			}
			_, _ = conn.Write(simresp.Append(nil, session.Run(args...)))
			return length, err
		})
	}
}

// The lease of a hash ends with the owner's field, or with the key if that is earlier.
func TestFieldTTLs(t *testing.T) {
	var look witness.Look
	n, ctx := node.New(node.Options{}), t.Context()
	c := redis.NewClient(&redis.Options{DisableIdentity: true, Protocol: 2, Dialer: func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		go serve(n, far)
		return witness.New(near, func([][]byte) witness.Order {
			return witness.Order{Keys: []string{"L"}, FieldTTLs: true, Done: func(_, after []witness.Look, reply []byte) ([]byte, error) {
				look = after[0]
				return reply, nil
			}}
		}), nil
	}})
	defer c.Close()
	if !witness.HasFieldTTLs(ctx, c, "L") {
		t.Fatal("the server seems to have no TTLs of fields")
	}
	want := func(hours time.Duration, err error) {
		t.Helper()
		if err != nil || look.Value != "w1" || !look.Ends || look.Left.Round(time.Hour) != hours*time.Hour {
			t.Errorf("got %+v, %v, want %d hours", look, err, hours)
		}
	}
	want(5, c.Do(ctx, "HSETEX", "L", "EX", 5*3600, "FIELDS", 2, "count", 1, "owner", "w1").Err())
	want(5, c.HExpire(ctx, "L", time.Hour, "count").Err())
	_, err := clock.ShiftTTLs(ctx, c, []string{"L"}, 2*time.Hour)
	want(3, err)
	want(3, c.Expire(ctx, "L", 4*time.Hour).Err())
	want(2, c.Expire(ctx, "L", 2*time.Hour).Err())
}
