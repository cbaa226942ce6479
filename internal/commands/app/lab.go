// Package app tests whether an application needs its locks, and whether it survives their loss. It
// runs the application's own tests while it disturbs the locks.
//
// The application runs unchanged, but reaches Redis and PostgreSQL through proxies of this package.
// From the commands that pass, the package finds the locks and the writes that they protect.
//
// A quiet run is a run without a fault. A rival is another client that wants the lock of a holder.
// A write is stale if a rival wrote after the client sent the write, but before the server got it.
package app

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/local/process"
)

// Lab has the servers and the proxies for the runs of an application.
type Lab struct {
	machine   *local.Machine
	private   *local.Cluster // nil if all servers belong to the user
	redis     []*redisFront
	database  *databaseFront
	relays    []service
	servers   Servers
	commands  commands
	fieldTTLs bool      // fields of hashes can expire
	noScripts bool      // the user of Redis may not run the script that reads keys
	listener  *listener // nil except in a Watcher
	// PostgresError says why there is no private PostgreSQL.
	PostgresError error
	current       atomic.Pointer[observer]
	ready         atomic.Bool

	mu         sync.Mutex
	neighbours []*redisFront // servers that a Sentinel or a cluster has named
	closed     bool
}

// Open starts a private server for each missing address, and a proxy for each server.
func Open(ctx context.Context, m *local.Machine, s Servers) (*Lab, error) {
	return launch(ctx, &Lab{machine: m, servers: s})
}

func launch(ctx context.Context, lab *Lab) (*Lab, error) {
	lab.current.Store(newObserver(nil, 1, nil))
	if err := lab.open(ctx, lab.servers); err != nil {
		lab.Close()
		return nil, err
	}
	return lab, nil
}

func (lab *Lab) open(ctx context.Context, s Servers) (err error) {
	if err := lab.openRelays(ctx, s.Through); err != nil {
		return err
	}
	if lab.machine != nil {
		if s.Postgres == "" {
			lab.PostgresError = lab.machine.PreparePostgres(ctx)
		}
		if lab.private, err = s.startPrivate(ctx, lab.machine, lab.PostgresError == nil); err != nil {
			return err
		}
	}
	if len(s.Redis) > 0 || lab.private != nil {
		if err := lab.openRedis(ctx, s); err != nil {
			return err
		}
	}
	if err := lab.watch(ctx); err != nil {
		return err
	}
	switch {
	case s.Postgres != "":
		return lab.openPostgres(s.Postgres, s.ListenPostgres, false)
	case lab.private != nil && lab.PostgresError == nil:
		return lab.openPrivatePostgres(ctx, s.ListenPostgres)
	}
	return nil
}

func (lab *Lab) newObserver(ctx context.Context, known *Knowledge) *observer {
	o := newObserver(lab.commands, lab.quorum(), known)
	o.ctx, o.names = ctx, lab.servers.Names
	return o
}

// observed names the services whose traffic the lab sees.
func (lab *Lab) observed() []string {
	list := []string{"Redis"}
	if lab.database != nil {
		list = append(list, "PostgreSQL")
	}
	for _, s := range lab.relays {
		list = append(list, s.name)
	}
	return list
}

func (lab *Lab) isClosed() bool {
	lab.mu.Lock()
	defer lab.mu.Unlock()
	return lab.closed
}

// Close stops everything that Open has started.
func (lab *Lab) Close() {
	lab.mu.Lock()
	lab.closed = true
	lab.mu.Unlock()
	if lab.database != nil {
		_ = lab.database.proxy.Close()
	}
	for _, s := range lab.relays {
		s.Close()
	}
	for _, f := range slices.Concat(lab.redis, lab.neighbours) {
		f.close()
	}
	if lab.private != nil {
		_ = lab.private.Close()
	}
}

// quorum returns the number of servers on which an owner must have its key. It assumes that three or
// more independent servers form a Redlock.
func (lab *Lab) quorum() int {
	if n := len(lab.redis); n >= 3 && !slices.ContainsFunc(lab.redis, (*redisFront).grouped) {
		return n/2 + 1
	}
	return 1
}

// settingError returns an error that the user must correct.
func settingError(format string, args ...any) error {
	return &process.SettingError{Err: fmt.Errorf(format, args...)}
}
