// Host for the leader election of client-go. Each grant is a new election with a new identity, as
// if the program had restarted after it lost the lead.
package main

import (
	"context"
	"log"
	"os"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
)

func main() {
	locks.Add(locks.System{Name: locks.External, Nodes: 1, Service: "kube-apiserver", Careless: true, New: locks.Constructor(open)})
	if err := host.Main(context.Background()); err != nil {
		log.Fatal(err)
	}
}

type locker struct {
	locks.Config
	client  coordination.LeasesGetter
	release bool // ReleaseOnCancel
}

func open(c locks.Config) (locks.Locker, error) {
	client, err := coordination.NewForConfig(&rest.Config{
		Host: "https://" + c.Nodes[0], TLSClientConfig: rest.TLSClientConfig{Insecure: true}, BearerToken: c.Password,
		UserAgent: c.Host, // chaos reads it to find the host of a change
		QPS:       -1,     // the default of 5 requests a second is too low for short leases
	})
	return &locker{c, client, slices.Contains(os.Args, "release-on-cancel")}, err
}

// Acquire waits until this host leads. A new candidate takes over a lease only after it has watched
// the lease for its whole duration. So short tries would never succeed.
func (l *locker) Acquire(ctx context.Context) (*locks.Grant, error) {
	identity := l.Host + "_" + string(uuid.NewUUID())
	leads, stopped := make(chan context.Context, 1), make(chan struct{})
	e, err := leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
		Lock: &resourcelock.LeaseLock{
			LeaseMeta: v1.ObjectMeta{Namespace: v1.NamespaceDefault, Name: l.Name}, Client: l.client,
			LockConfig: resourcelock.ResourceLockConfig{Identity: identity},
		},
		LeaseDuration: l.TTL, RenewDeadline: l.TTL * 10 / 15, RetryPeriod: l.TTL * 2 / 15, // in the same ratio as the defaults of 15, 10 and 2 s
		ReleaseOnCancel: l.release,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(ctx context.Context) { leads <- ctx },
			OnStoppedLeading: func() { close(stopped) },
		},
	})
	if err != nil {
		return nil, err
	}
	election, cancel := context.WithCancel(context.WithoutCancel(ctx))
	go e.Run(election)
	term := <-leads
	extend := func(context.Context) (time.Time, error) {
		return time.Time{}, &host.Error{Code: host.CodeUnsupported, Definite: true, Text: "the library extends by itself"}
	}
	g := locks.NewGrant(time.Time{}, extend, func(context.Context) error {
		lost := term.Err() != nil
		cancel()
		<-stopped
		switch {
		case lost:
			return &locks.Error{Kind: locks.ErrLost, Definite: true}
		case !l.release:
			return &host.Error{Code: host.CodeUnsupported, Definite: true, Text: "the lease ends by itself"}
		}
		return nil
	})
	g.Owner, g.Lost = identity, term.Done()
	return g, nil
}
