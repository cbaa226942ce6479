package sim

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"lockchaos/cluster/sim/node/resp"
)

// doer runs commands in virtual time.
type doer interface {
	do(ctx context.Context, args ...any) (any, error)
	// pipeline sends two commands in one pipeline. It returns the reply to the first command, and
	// the answer to the second. An error applies to both commands.
	pipeline(ctx context.Context, first, second []any) (reply, answer any, err error)
}

// newRedisClient returns a go-redis client for a library. The doer d runs the client's commands in
// place of the network.
func (c *Cluster) newRedisClient(d doer) *redis.Client {
	client := redis.NewClient(&redis.Options{
		PoolSize: 1, PipelinePoolSize: -1, Protocol: 2,
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	})
	client.AddHook(hook{d, c})
	c.mu.Lock()
	defer c.mu.Unlock()
	c.redisClients = append(c.redisClients, client)
	return client
}

type hook struct {
	doer
	c *Cluster
}

var _ redis.Hook = hook{}

// Unsupported returns an error if a client has used a feature of Redis that the simulation lacks. The
// run then proves nothing, because the lock may work on a real server.
func (c *Cluster) Unsupported() error {
	if err := c.unsupported.Load(); err != nil {
		return *err
	}
	return nil
}

// refuse returns the error for a missing feature, and keeps the first one for Unsupported.
func (h hook) refuse(feature string) error {
	err := fmt.Errorf("the simulation does not support %s: use real servers (--on local, or -locktest.servers in go test)", feature)
	h.c.unsupported.CompareAndSwap(nil, &err)
	return err
}

func (h hook) DialHook(redis.DialHook) redis.DialHook {
	return func(context.Context, string, string) (net.Conn, error) {
		return nil, h.refuse("separate connections, such as for SUBSCRIBE")
	}
}

func (h hook) ProcessHook(redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		v, err := h.do(ctx, cmd.Args()...)
		return h.setReply(cmd, v, err)
	}
}

func (h hook) ProcessPipelineHook(redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		if len(cmds) != 2 {
			err := h.refuse("transactions, or pipelines without exactly two commands")
			for _, cmd := range cmds {
				cmd.SetErr(err)
			}
			return err
		}
		first, second, err := h.pipeline(ctx, cmds[0].Args(), cmds[1].Args())
		return errors.Join(h.setReply(cmds[0], first, err), h.setReply(cmds[1], second, err))
	}
}

// setReply stores a reply in a command, as go-redis does.
func (h hook) setReply(cmd redis.Cmder, reply any, err error) error {
	if e, ok := reply.(resp.Error); ok && err == nil {
		err = e
	}
	switch e, _ := err.(resp.Error); {
	case strings.HasPrefix(string(e), "ERR unknown "):
		err = h.refuse("the command " + cmd.Name())
	case strings.Contains(string(e), "Unknown Redis command"):
		err = h.refuse("one of the commands in a Lua script")
	}
	if s, ok := reply.(resp.Status); ok {
		reply = string(s)
	}
	_, yes := cmd.(*redis.BoolCmd)
	if err == nil && reply == nil && !yes {
		err = redis.Nil
	}
	if err != nil {
		cmd.SetErr(err)
		return err
	}
	n, _ := reply.(int64)
	text, _ := reply.(string)
	list, _ := reply.([]any)
	switch c := cmd.(type) {
	case *redis.Cmd:
		c.SetVal(reply)
	case *redis.BoolCmd:
		c.SetVal(n == 1 || text == "OK")
	case *redis.IntCmd:
		c.SetVal(n)
	case *redis.StringCmd:
		c.SetVal(text)
	case *redis.StatusCmd:
		c.SetVal(text)
	case *redis.SliceCmd:
		c.SetVal(list)
	case *redis.FloatCmd:
		f, _ := strconv.ParseFloat(text, 64)
		c.SetVal(f)
	case *redis.DurationCmd:
		unit := time.Second
		switch {
		case n < 0:
			unit = 1
		case strings.HasPrefix(strings.ToLower(cmd.Name()), "p"): // PTTL answers in milliseconds, and TTL in seconds
			unit = time.Millisecond
		}
		c.SetVal(time.Duration(n) * unit)
	default:
		err = h.refuse("the command " + cmd.Name())
		cmd.SetErr(err)
	}
	return err
}
