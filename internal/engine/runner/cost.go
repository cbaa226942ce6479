package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/workloads"
	"lockchaos/workloads/resource"
	"lockchaos/workloads/workload"
)

// Cost is the time and the number of requests that one host needs for a job. Several hosts start
// the same job at the same time.
type Cost struct {
	Median, P99 time.Duration // from the first try to get the lock to the end of the job
	Requests    float64       // mean number of requests to Redis of one host for one job
}

// priceLease is so long that no lease ends during a job.
const priceLease = time.Minute

// Price measures the cost of the run's workload with its guard: the lock library and the resource on
// real servers, without faults, links or records. If free is set, the hosts take no lock.
func (r Run) Price(ctx context.Context, w World, jobs int, free bool) (Cost, error) {
	c, err := w.Up(ctx, r.Spec())
	if err != nil {
		return Cost{}, fmt.Errorf("start the servers: %w", err)
	}
	defer c.Close()
	servers, ok := c.(Redis)
	if !ok {
		return Cost{}, errors.New("the cost can be measured only with Redis servers")
	}
	kind, err := workloads.Find(r.Scenario.Workload.Kind)
	if err != nil {
		return Cost{}, err
	}
	system, err := locks.Find(r.Scenario.Lock.System)
	if err != nil {
		return Cost{}, err
	}
	p := &price{free: free, retry: r.Scenario.Workload.Retry[0].D()}
	conf := locks.Config{Name: r.lockName(), TTL: priceLease, Options: r.Scenario.Lock.Options}
	for _, n := range r.Scenario.NodeNames() {
		client := servers.Direct(n)
		client.AddHook(p)
		conf.Clients = append(conf.Clients, client)
	}
	if p.lock, err = locks.Open(system, conf); err != nil {
		return Cost{}, err
	}
	store := servers.Direct(cluster.Resource)
	var took []time.Duration
	for n := range jobs { // all hosts start each job at the same time
		res, err := resource.NewRedis(ctx, kind, r.Guard, fmt.Sprintf("job%d:", n), func(string) *redis.Client { return store }, store)
		if err != nil {
			return Cost{}, err
		}
		all := make([]time.Duration, r.Scenario.Hosts)
		errs := make([]error, r.Scenario.Hosts)
		var hosts sync.WaitGroup
		for i, name := range r.Scenario.HostNames() {
			hosts.Go(func() {
				start := time.Now()
				errs[i] = p.job(ctx, kind.Host(), &priced{price: p, host: name, resource: res})
				all[i] = time.Since(start)
			})
		}
		hosts.Wait()
		if err := errors.Join(errs...); err != nil {
			return Cost{}, err
		}
		took = append(took, all...)
	}
	slices.Sort(took)
	return Cost{checker.Quantile(took, 50), checker.Quantile(took, 99), float64(p.requests.Load()) / float64(len(took))}, nil
}

// price holds the data that all hosts share, and counts their requests.
type price struct {
	lock     locks.Locker
	free     bool // the hosts take no lock
	retry    time.Duration
	requests atomic.Int64
	ops      atomic.Int64
}

// job runs one job on one host.
func (p *price) job(ctx context.Context, do workload.Section, s *priced) error {
	for {
		g, err := s.Acquire(ctx)
		if err != nil {
			return err
		}
		if g != nil {
			return do(ctx, s, workload.Settings{}, g)
		}
		time.Sleep(p.retry)
	}
}

func (p *price) DialHook(next redis.DialHook) redis.DialHook { return next }

func (p *price) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		p.requests.Add(1)
		return next(ctx, cmd)
	}
}

func (p *price) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

// priced runs the steps of one host and counts its requests. It records no history.
type priced struct {
	*price
	host     string
	resource resource.Resource
	grant    *locks.Grant
}

func (s *priced) Acquire(ctx context.Context) (*workload.Grant, error) {
	op := s.ops.Add(1)
	if s.free {
		return &workload.Grant{Op: op}, nil
	}
	g, err := s.lock.Acquire(ctx)
	if errors.Is(err, locks.ErrRefused) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	s.grant = g
	return &workload.Grant{Op: op, Owner: g.Owner, Token: g.Token}, nil
}

func (s *priced) Check(context.Context, *workload.Grant) (bool, error) {
	return s.free || time.Now().Before(s.grant.Until), nil
}

func (s *priced) Read(ctx context.Context, g *workload.Grant) (workload.Answer, error) {
	return s.use(ctx, g, 0, 0, s.resource.Read)
}

func (s *priced) Write(ctx context.Context, g *workload.Grant, asked, seen int64) (workload.Answer, error) {
	return s.use(ctx, g, asked, seen, s.resource.Write)
}

func (s *priced) use(ctx context.Context, g *workload.Grant, asked, seen int64, do func(context.Context, resource.Attempt) workload.Answer) (workload.Answer, error) {
	s.requests.Add(1)
	a := do(ctx, resource.Attempt{Op: s.ops.Add(1), Host: s.host, Grant: g.Op, Owner: g.Owner, Token: g.Token, Asked: asked, Seen: seen, TTL: priceLease})
	return a, a.Err
}

func (s *priced) Release(ctx context.Context, _ *workload.Grant) error {
	if s.free {
		return nil
	}
	return s.grant.Release(ctx)
}
