package sim

import (
	"errors"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
)

// connected runs f with a client of w1 that has an open connection to n1.
func connected(t *testing.T, name string, o locks.Options, f func(w *world, client *redis.Client)) {
	grouped(t, name, nil, func(w *world) {
		client := w.link("w1", "n1").newClient(w.hosts["w1"], host.Options("n1", "", o), false)
		w.want(client.Ping(w.ctx).Err(), nil)
		f(w, client)
	})
}

func TestConnection(t *testing.T) {
	connected(t, "a pipeline keeps its order", locks.Options{}, func(w *world, client *redis.Client) {
		p := client.Pipeline()
		for range 50 {
			p.Incr(w.ctx, "n")
		}
		cmds, _ := p.Exec(w.ctx)
		for i, cmd := range cmds {
			w.want(cmd.String(), "incr n: "+strconv.Itoa(i+1))
		}
	})
	for crash, want := range map[bool]any{false: "1", true: nil} {
		// A retry needs a new connection, and the link also holds its handshake.
		connected(t, "a held command arrives once, unless the node crashes", locks.Options{}, func(w *world, client *redis.Client) {
			w.Link("w1", "n1").Apply(w.ctx, "hold", cluster.Rule{Direction: cluster.Requests})
			w.want(errors.Is(client.Incr(w.ctx, "n").Err(), errNoHello), true)
			if crash {
				w.CrashNode(w.ctx, "n1")
				w.StartNode(w.ctx, "n1")
			}
			w.Link("w1", "n1").Lift(w.ctx, "hold")
			time.Sleep(time.Second)
			w.want(w.at("n1", "GET", "n"), want)
		})
	}
	connected(t, "a reset breaks a transaction, but not an idle client", locks.Options{MaxRetries: -1}, func(w *world, client *redis.Client) {
		reset := func() {
			w.Link("w1", "n1").Reset(w.ctx)
			time.Sleep(time.Millisecond)
		}
		reset()
		w.want(client.Incr(w.ctx, "n").Err(), nil)
		err := client.Watch(w.ctx, func(tx *redis.Tx) error {
			reset()
			_, err := tx.TxPipelined(w.ctx, func(p redis.Pipeliner) error { return p.Del(w.ctx, "n").Err() })
			return err
		}, "n")
		w.want(errors.Is(err, errReset), true)
		w.want(w.at("n1", "GET", "n"), "1")
	})
	connected(t, "a subscriber reconnects, and gets no message while it is paused", locks.Options{}, func(w *world, client *redis.Client) {
		sub := client.Subscribe(w.ctx, "news")
		defer sub.Close()
		messages := sub.Channel()
		heal := w.cut([]string{"w1"}, []string{"n1"})
		w.Link("w1", "n1").Reset(w.ctx)
		time.Sleep(10 * time.Second)
		heal()
		time.Sleep(time.Second)
		w.PauseHost(w.ctx, "w1")
		w.want(w.at("n1", "PUBLISH", "news", "free"), int64(1))
		time.Sleep(10 * time.Second)
		w.want(len(messages), 0)
		w.ResumeHost(w.ctx, "w1")
		w.want((<-messages).Payload, "free")
	})
	for _, script := range []string{`redis.pcall("XLEN", "k")`, `redis.call("PEXPIRE", "k", 1, "NX")`, `redis.sha1hex("")`, `bit.band(1, 1)`, "#!lua\n"} {
		connected(t, "unsupported: "+script, locks.Options{}, func(w *world, client *redis.Client) {
			client.Eval(w.ctx, `return redis.error_reply("taken")`, nil)
			client.Eval(w.ctx, `error("taken")`, nil)
			w.want(w.Unsupported(), nil)
			client.Eval(w.ctx, script, nil)
			w.want(w.Unsupported() != nil, true)
		})
	}
	grouped(t, "several commands search the master at once", nil, func(w *world) {
		defer w.cut([]string{"w1"}, []string{"s1"})()
		w.at("s2", "SENTINEL", "FAILOVER")
		var wg sync.WaitGroup
		for range 3 {
			wg.Go(func() { w.want(w.from("w1", "PING"), "PONG") })
		}
		wg.Wait()
	})
}
