package locks

import (
	"fmt"
	"runtime"
)

// Clients has the constructors of the clients that need a large library. Separate packages add them in their init
// functions, so that a program without them stays small.
var Clients = map[string]func(Settings) (Locker, error){}

// client returns a constructor that looks into Clients when it is called.
func client(system string) Constructor {
	return func(c Config) (Locker, error) {
		open, ok := Clients[system]
		if !ok {
			return nil, fmt.Errorf("this program was built without the client of %s", system)
		}
		return open(c.Settings)
	}
}

// services returns the systems that do not keep their locks in Redis. Their clients are in the
// subdirectories of this package.
func services() []System {
	faults := serverFaults()
	options := []string{"request_timeout", "keepalive"}
	withStandby := append([]string{"standby"}, options...)
	return []System{
		{
			Name: "etcd", About: "concurrency.Mutex of the etcd client, over three members; the token is a revision",
			Service: "etcd", Durable: true, Nodes: 3, Mints: true, Careless: true, New: client("etcd"),
			Elects: true, Faults: faults, Options: options,
		},
		{
			Name: "nats", About: "a key in a JetStream bucket of NATS, over three members; the token is a revision",
			Service: "nats-server", Durable: true, Nodes: 3, Mints: true, New: client("nats"),
		},
		{
			Name: "go-zookeeper", About: "Lock of go-zookeeper, over three members of ZooKeeper",
			Service: "zookeeper", Durable: true, Nodes: 3, Careless: true, New: client("go-zookeeper"),
		},
		{
			Name: "postgres", About: "an advisory lock of a PostgreSQL session; it has no timeout",
			Service: "postgres", Nodes: 1, Careless: true, Faults: faults, Options: withStandby, New: client("postgres"),
		},
		{
			Name: "postgres-transaction", About: "an advisory lock of a PostgreSQL transaction; it has no timeout",
			Service: "postgres", Nodes: 1, Careless: true, Faults: faults, Options: withStandby, New: client("postgres-transaction"),
		},
		{
			Name: "postgres-pool", About: "an advisory lock of a PostgreSQL session, taken and released through a pool of connections: a common mistake",
			Service: "postgres", Nodes: 1, Careless: true, Faults: faults, Options: withStandby, New: client("postgres-pool"),
		},
	}
}

// serverFaults returns the faults that etcd and PostgreSQL have beyond those of any server.
func serverFaults() []string {
	if runtime.GOOS == "linux" && runtime.GOARCH == "amd64" {
		return []string{"power-loss", "clock-jump"}
	}
	return []string{"power-loss"}
}

// ExternalServices returns the services other than Redis that the user's own host program can use.
func ExternalServices() []System {
	faults := serverFaults()
	return []System{
		{Service: "zookeeper", Durable: true, Nodes: 3},
		{Service: "kube-apiserver", Durable: true, Nodes: 1},
		{Service: "etcd", Durable: true, Nodes: 3, Elects: true, Faults: faults},
		{Service: "postgres", Durable: true, Nodes: 1, Faults: faults, Options: []string{"standby"}},
	}
}
