package local

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"os/exec"
	"strings"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/redisserver/observer"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/sys/vclock"
)

// UpOnClock is like Up, for servers on a virtual clock. The hosts of LaunchPiped get that
// clock too. Links and faults stay in real time, so the caller must pass all messages itself. It must also
// close the cluster before the machine.
func (m *Machine) UpOnClock(ctx context.Context, spec cluster.Spec, clock *vclock.Clock) (*Cluster, error) {
	redis := m.services[cluster.KindRedis]
	redis.Observe = func(t service.Target) service.Observer { return observer.New(t, clock.Now) }
	services := maps.Clone(m.services)
	services[cluster.KindRedis] = redis
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	startsAtOnce := !failsOver(spec) && spec.Nodes[0].Kind == cluster.KindRedis
	start := func(cmd *exec.Cmd) error {
		err := clock.Start(cmd)
		if isFirstStart := err == nil && ctx.Err() == nil && startsAtOnce; isFirstStart {
			if trouble := clock.Pass(startTime); trouble != nil {
				fail(trouble)
			}
		}
		return err
	}
	view := &Machine{
		Command: m.Command, work: m.work, toxi: m.toxi, limits: m.limits, services: services,
		spawn:    m.spawn.With(start),
		clusters: map[*Cluster]bool{}, serial: m.skipSerial(),
	}
	var c *Cluster
	up := func() (err error) {
		c, err = view.Up(ctx, spec)
		return err
	}
	var err error
	if startsAtOnce {
		err = up()
	} else {
		err = clock.Unattended(up)
	}
	if c != nil {
		err = cmp.Or(err, c.checkCounter())
		for _, peer := range c.peerListeners {
			err = cmp.Or(err, clock.Serves(int(peer.addr().Port())))
		}
	}
	if err != nil && c != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, err
}

// checkCounter fails if a server takes its time from the processor's counter, and the virtual clock cannot set that.
func (c *Cluster) checkCounter() error {
	if !vclock.CounterIsReal() {
		return nil
	}
	for _, n := range c.group.Nodes {
		if strings.Contains(process.LogSince(c.group.LogOf(n.Name), 0), "monotonic clock: X86 TSC") {
			return errors.New("the server reads the time with the instruction rdtsc, which this machine does not trap")
		}
	}
	return nil
}

// startTime is the virtual time that a new server gets. Valkey 9.1 sleeps before it listens.
const startTime = time.Second

// skipSerial leaves the next number of a cluster unused, and returns the one before it.
func (m *Machine) skipSerial() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.serial++
	return m.serial - 1
}
