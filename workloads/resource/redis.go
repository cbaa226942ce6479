package resource

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/history"
	"lockchaos/workloads/workload"
)

// Redis is a resource on a Redis node of its own.
type Redis struct {
	form        workload.Form
	step, final *redis.Script
	keys        []string // the keys of the script, see RedisStep
	link        func(host string) *redis.Client
	direct      *redis.Client
}

var _ Resource = (*Redis)(nil)

var ledgerGet = redis.NewScript(`return redis.call("LRANGE", KEYS[1], ARGV[1], ARGV[2])`)

// ledgerPage is the number of ledger entries that are fetched at once.
const ledgerPage = 10_000

// NewRedis creates the resource of a workload. Its keys begin with prefix. link returns the client
// of a host, which uses the link of the host. direct is a client without a link.
func NewRedis(ctx context.Context, w workload.Workload, form, prefix string, link func(host string) *redis.Client, direct *redis.Client) (*Redis, error) {
	f, err := Find(w, form, w.Redis, "Redis")
	if err != nil {
		return nil, err
	}
	key := prefix + w.Name
	r := &Redis{
		form: f, link: link, direct: direct,
		step: redis.NewScript(RedisStep(w, f)), final: redis.NewScript("return tonumber(" + w.Redis.Value + ")"),
		keys: []string{key, key + ":fence", key + ":version", key + ":ledger"},
	}
	if err := r.step.Load(ctx, direct).Err(); err != nil {
		return nil, fmt.Errorf("resource: load the script: %w", err)
	}
	return r, nil
}

// Read reads the value; a fence may refuse it.
func (r *Redis) Read(ctx context.Context, a Attempt) workload.Answer {
	return r.do(ctx, history.Read, a)
}

// Write executes the write that the form defines.
func (r *Redis) Write(ctx context.Context, a Attempt) workload.Answer {
	return r.do(ctx, history.Write, a)
}

func (r *Redis) do(ctx context.Context, do history.Do, a Attempt) workload.Answer {
	args := []any{string(do), a.Op, a.Host, a.Grant, cmp.Or(a.Owner, a.Host), a.Token, a.Asked, a.Seen, a.TTL.Milliseconds()}
	if r.form.Idempotent {
		args = append(args, cmp.Or(a.Job, a.Op))
	}
	n, err := r.step.Run(ctx, r.link(a.Host), r.keys, args...).Int64Slice()
	if err != nil {
		return errorAnswer(err)
	}
	if len(n) != 3 {
		return workload.Answer{Result: history.Unknown, Text: fmt.Sprintf("the resource answered %v", n)}
	}
	return Answer(r.form.Name, n[0], n[1], n[2])
}

// errorAnswer returns the answer for an operation that ended with an error. If no connection was
// opened, nothing was sent. This is certain because the clients of the harness never retry.
func errorAnswer(err error) workload.Answer {
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "dial" {
		return workload.Answer{Result: history.Failed, Text: err.Error(), Err: err}
	}
	return workload.Answer{Result: history.Unknown, Text: err.Error(), Err: err}
}

// Ledger returns all entries in the order in which they took effect.
func (r *Redis) Ledger(ctx context.Context) ([]Entry, error) {
	var all []Entry
	for {
		page, err := ledgerGet.Run(ctx, r.direct, r.keys[3:], len(all), len(all)+ledgerPage-1).StringSlice()
		if err != nil {
			return nil, fmt.Errorf("read the ledger: %w", err)
		}
		for _, s := range page {
			var e Entry
			if err := json.Unmarshal([]byte(s), &e); err != nil {
				return nil, fmt.Errorf("ledger entry %d, %q: %w", len(all)+1, s, err)
			}
			all = append(all, e)
		}
		if len(page) < ledgerPage {
			return all, nil
		}
	}
}

func (r *Redis) Final(ctx context.Context) (int64, error) {
	n, err := r.final.Run(ctx, r.direct, r.keys[:1]).Int64()
	if err != nil {
		return 0, fmt.Errorf("read the value: %w", err)
	}
	return n, nil
}
