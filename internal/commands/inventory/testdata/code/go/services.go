package shop

import (
	"context"
	"database/sql"

	"github.com/go-zookeeper/zk"
	consul "github.com/hashicorp/consul/api"
	"github.com/redis/rueidis/rueidislock"
	"go.etcd.io/etcd/client/v3/concurrency"
	"k8s.io/client-go/tools/leaderelection"
	ctrl "sigs.k8s.io/controller-runtime"
)

func Etcd(ctx context.Context, s *concurrency.Session) error {
	m := concurrency.NewMutex(s, "/locks/job")
	if err := m.Lock(ctx); err != nil {
		return err
	}
	defer m.Unlock(ctx)
	return work()
}

func EtcdCareless(ctx context.Context, s *concurrency.Session) {
	m := concurrency.NewMutex(s, "/locks/job")
	m.TryLock(ctx)
	work()
}

func EtcdLocker(s *concurrency.Session) {
	l := concurrency.NewLocker(s, "/locks/simple")
	l.Lock() // a sync.Locker has no result
	defer l.Unlock()
	work()
}

func Consul(client *consul.Client) error {
	lock, err := client.LockKey("service/job/lock")
	if err != nil {
		return err
	}
	lost, err := lock.Lock(nil)
	if err != nil {
		return err
	}
	defer lock.Unlock()
	return workUntil(lost)
}

func ZooKeeper(conn *zk.Conn) error {
	l := zk.NewLock(conn, "/locks/job", zk.WorldACL(zk.PermAll))
	if err := l.Lock(); err != nil {
		return err
	}
	defer l.Unlock()
	return work()
}

func Rueidis(ctx context.Context, locker rueidislock.Locker) error {
	ctx, cancel, err := locker.WithContext(ctx, "my_lock")
	if err != nil {
		return err
	}
	defer cancel()
	return workWith(ctx)
}

func Kubernetes(ctx context.Context) {
	leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{Name: "job"})
}

func Manager() (ctrl.Manager, error) {
	return ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		LeaderElection:   true,
		LeaderElectionID: "shop.example.com",
	})
}

func Migrate(ctx context.Context, conn *sql.Conn) error {
	if _, err := conn.ExecContext(ctx, `SELECT pg_advisory_lock(42)`); err != nil {
		return err
	}
	defer conn.ExecContext(ctx, `SELECT pg_advisory_unlock(42)`)
	return work()
}
