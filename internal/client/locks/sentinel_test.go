package locks_test

import (
	"context"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/locks"
)

// master answers each script with 1, and each WAIT with its number of replicas. It needs no connection.
type master struct{ replicas int64 }

func (*master) DialHook(next redis.DialHook) redis.DialHook { return next }

func (m *master) ProcessHook(redis.ProcessHook) redis.ProcessHook {
	return func(_ context.Context, cmd redis.Cmder) error {
		m.answer(cmd)
		return nil
	}
}

func (m *master) ProcessPipelineHook(redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(_ context.Context, cmds []redis.Cmder) error {
		for _, cmd := range cmds {
			m.answer(cmd)
		}
		return nil
	}
}

func (m *master) answer(cmd redis.Cmder) {
	reply := int64(1)
	if cmd.Name() == "wait" {
		reply = m.replicas
	}
	cmd.(*redis.Cmd).SetVal(reply)
}

func TestWaitNeedsEachOfItsReplicas(t *testing.T) {
	server, client := &master{replicas: 2}, redis.NewClient(&redis.Options{})
	defer client.Close()
	client.AddHook(server)
	system, err := locks.Find("sentinel")
	if err != nil {
		t.Fatal(err)
	}
	options := locks.Options{Wait: 2, WaitChecked: true, WaitOnExtend: true}
	l, err := locks.Open(system, locks.Config{Clients: []*redis.Client{client}, Name: "L", TTL: time.Hour, Options: options})
	if err != nil {
		t.Fatal(err)
	}
	g, err := l.Acquire(t.Context())
	if err == nil {
		_, err = g.Extend(t.Context())
	}
	if err != nil {
		t.Fatal("with both replicas:", err)
	}

	server.replicas = 1
	_, err = g.Extend(t.Context())
	want(t, "extend", err, locks.ErrUnavailable, false)
	_, err = l.Acquire(t.Context())
	want(t, "acquire", err, locks.ErrUnavailable, true)
}
