package node

import (
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/sim/node/resp"
)

// Do is like Run, but also accepts numbers.
func (n *Node) Do(args ...any) any {
	var argv []string
	for _, a := range args {
		argv = append(argv, fmt.Sprint(a))
	}
	return n.Run(argv...)
}

// Two clients send random commands, and must receive the same bytes from a node as from Redis.
func TestSessions(t *testing.T) {
	for name, list := range map[string]string{
		"transactions": "MULTI;MULTI;EXEC;EXEC;DISCARD;WATCH a;WATCH a h;UNWATCH;GET a;GET;NOPE;SET a 1;SET a x NX;INCR a;DEL a;" +
			"PEXPIRE a 999999;PERSIST a;HSET h f x;HDEL h f;HDEL h g;HINCRBY h f 1;FLUSHALL;EVAL return(redis.call('del','a')) 0",
		"channels":     "SUBSCRIBE a;SUBSCRIBE a b;UNSUBSCRIBE a;UNSUBSCRIBE b a;PUBLISH a 1;PUBLISH b 2;PING;PING x;GET a",
		"all channels": "SUBSCRIBE a;UNSUBSCRIBE;PUBLISH a 1",
	} {
		t.Run(name, func(t *testing.T) {
			first, n := startServer(t), New(Options{})
			servers := []*server{first, dial(t, first.conn.RemoteAddr().String())}
			var sessions [2]*Session
			var sent [2][]byte
			for i := range sessions {
				sessions[i] = n.Connect(func(m any) { sent[i] = resp.Append(sent[i], m) })
			}
			commands, rng := strings.Split(list, ";"), rand.New(rand.NewPCG(1, 1))
			var log []string
			for range 20 * len(commands) * len(commands) {
				i, args := rng.IntN(2), strings.Fields(commands[rng.IntN(len(commands))])
				log = append(log[max(len(log)-20, 0):], fmt.Sprint(i, args))
				servers[i].send(args)
				servers[i].flush()
				reply := sessions[i].Run(args...)
				got := resp.Append(sent[i], reply)
				want := make([]byte, len(got))
				servers[i].conn.SetReadDeadline(time.Now().Add(time.Minute))
				if _, err := io.ReadFull(servers[i].r, want); err != nil || string(got) != string(want) {
					t.Fatalf("after %q, the node sends %q, and Redis %q (%v)", log, got, want, err)
				}
				sent[i] = nil
			}
		})
	}
}

func TestWatchedKeyExpires(t *testing.T) {
	for when, aborts := range map[string]bool{"WATCH k": false, "MULTI": true, "EXEC": true} {
		n := New(Options{})
		s := n.Connect(nil)
		var reply any
		for _, command := range []string{"SET k v EX 600", "WATCH k", "MULTI", "EXEC"} {
			if command == when {
				n.Jump(time.Hour)
			}
			reply = s.Run(strings.Fields(command)...)
		}
		if (reply == resp.NilArray{}) != aborts {
			t.Errorf("the key expires before %s, and EXEC replies %#v", when, reply)
		}
	}
}
