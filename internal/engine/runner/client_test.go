package runner

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	goredislib "github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"lockchaos/internal/client/host"
	"lockchaos/internal/history"
)

// client is an external host with a correct lock on one Redis server. A habit changes one thing. Most
// habits apply only to w1.
type client struct {
	redis *goredislib.Client
	init  host.Init
	ttl   time.Duration
	habit string
	held  map[int64]string // owner values by grant
	last  string           // the owner value of the latest grant
	began time.Time        // the start of the latest acquire
}

const (
	compareAndDelete = `return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0`
	compareAndExpire = `return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("PEXPIRE", KEYS[1], ARGV[2]) or 0`
)

// clientMain implements the host protocol as a program in another language would.
func clientMain(habit string) {
	c := &client{habit: habit, held: map[int64]string{}}
	in, out := bufio.NewScanner(os.Stdin), json.NewEncoder(os.Stdout)
	for in.Scan() {
		var r host.Request
		if err := json.Unmarshal(in.Bytes(), &r); err != nil {
			panic(err)
		}
		reply, err := c.do(r)
		reply.ID, reply.OK = r.ID, err == nil
		if err != nil && !errors.As(err, &reply.Error) {
			reply.Error = &host.Error{Code: host.CodeInternal, Text: err.Error()}
		}
		_ = out.Encode(reply)
		if c.has("dies") && r.Op == host.OpCheck { // Exit at once: with the race detector, os.Exit waits.
			_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
		}
		if r.Op == host.OpClose {
			return
		}
	}
}

func (c *client) has(habit string) bool { return c.habit == habit && c.init.Host == "w1" }

func (c *client) abilities() *history.Abilities {
	if strings.HasPrefix(c.habit, "is a block") {
		return &history.Abilities{Block: true}
	}
	return nil
}

func (c *client) do(r host.Request) (host.Reply, error) {
	ctx := context.Background()
	switch r.Op {
	case host.OpInit:
		c.init, c.ttl = *r.Init, time.Duration(r.Init.TTLMS)*time.Millisecond
		c.redis = goredislib.NewClient(&goredislib.Options{
			Addr: r.Init.Nodes[0], Password: r.Init.Password, Protocol: 2, MaxRetries: -1, ReadTimeout: -1, DisableIdentity: true,
			MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
		})
		return host.Reply{Can: c.abilities()}, c.redis.Ping(ctx).Err() // connect now, so that a fault affects the first acquire and not the login
	case host.OpAcquire:
		return c.acquire(ctx, r)
	case host.OpExtend:
		return c.extend(ctx, r)
	case host.OpCheck:
		return c.check(r)
	case host.OpRelease:
		return host.Reply{}, c.release(ctx, r)
	}
	return host.Reply{}, nil
}

func (c *client) acquire(ctx context.Context, r host.Request) (host.Reply, error) {
	owner, start := fmt.Sprintf("%s-%d", c.init.Host, r.ID), time.Now()
	if c.habit == "has a fixed owner value" {
		owner = "me"
	}
	ok, err := c.redis.SetNX(ctx, r.Lock, owner, c.ttl).Result()
	for c.has("waits for the lock") && err == nil && !ok {
		time.Sleep(5 * time.Millisecond)
		ok, err = c.redis.SetNX(ctx, r.Lock, owner, c.ttl).Result()
	}
	if c.has("shares a session") && c.last != "" { // the session still holds the lock, because a release does not remove the lock
		if v, _ := c.redis.Get(ctx, r.Lock).Result(); v == c.last {
			owner, ok = v, true
		}
	}
	if err != nil {
		return host.Reply{}, &host.Error{Code: host.CodeUnavailable, Text: err.Error()}
	}
	if !ok && !c.has("ignores the refusal") {
		return host.Reply{}, &host.Error{Code: host.CodeRefused, Definite: true}
	}
	c.held[r.ID], c.last, c.began = owner, owner, start
	switch {
	case c.has("renews by itself"), c.has("is a block that renews"):
		go c.renew(r.Lock, owner)
	case c.has("gives up early"):
		time.AfterFunc(c.ttl/10, func() { c.redis.Eval(ctx, compareAndDelete, []string{r.Lock}, owner) })
	case c.has("counts the lease from the answer"):
		return host.Reply{Owner: owner, ValidityMS: c.init.TTLMS * 0.8}, nil
	case c.has("claims two leases"):
		return host.Reply{Owner: owner, ValidityMS: 2 * c.init.TTLMS}, nil
	case c.has("loses an answer") && len(c.held) == 1:
		return host.Reply{}, &host.Error{Code: host.CodeUnavailable, Text: "no answer in time"}
	}
	return host.Reply{Owner: owner, ValidityMS: max(0, float64((c.ttl - time.Since(start)).Milliseconds()))}, nil
}

func (c *client) renew(lock, owner string) {
	for range 20 {
		time.Sleep(c.ttl / 3)
		if n, err := c.redis.Eval(context.Background(), compareAndExpire, []string{lock}, owner, c.ttl.Milliseconds()).Int(); err == nil && n == 0 {
			return
		}
	}
}

func (c *client) extend(ctx context.Context, r host.Request) (host.Reply, error) {
	if c.has("never extends") {
		return host.Reply{}, nil
	}
	n, err := c.redis.Eval(ctx, compareAndExpire, []string{r.Lock}, c.held[r.Grant], c.ttl.Milliseconds()).Int()
	if err == nil && n == 0 {
		delete(c.held, r.Grant)
		err = &host.Error{Code: host.CodeLost, Definite: true}
	}
	return host.Reply{}, err
}

func (c *client) check(r host.Request) (host.Reply, error) {
	isOver := c.abilities() != nil && c.init.Discipline == history.ChecksLease && time.Since(c.began) > c.ttl // as in a kit
	if _, ok := c.held[r.Grant]; !ok || isOver {
		return host.Reply{}, &host.Error{Code: host.CodeLost, Definite: true}
	}
	return host.Reply{}, nil
}

func (c *client) release(ctx context.Context, r host.Request) error {
	owner := c.held[r.Grant]
	switch {
	case c.has("deletes any lock"):
		return c.redis.Del(ctx, r.Lock).Err()
	case c.has("releases a wrong owner value"):
		owner = "nobody"
	case c.has("shares a session"):
		return nil
	}
	_, err := c.redis.Eval(ctx, compareAndDelete, []string{r.Lock}, owner).Int()
	return err // it is no error if the command removed nothing
}
