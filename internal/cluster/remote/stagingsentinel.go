package remote

import (
	"context"
	"net"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/cluster/ownredis"
)

const (
	// helloChannel gets a message from each Sentinel every 2 s: IP,PORT,ID,EPOCH,MASTER-NAME,MASTER-HOST,MASTER-PORT,EPOCH.
	helloChannel = "__sentinel__:hello"
	helloLimit   = 5 * time.Second
)

// checkSentinel refuses the own address of a master that a Sentinel watches, because a failover would leave it behind.
// It passes any other address, which may follow the master, and a server that does not tell.
func (s *Staging) checkSentinel(ctx context.Context) error {
	s.hasSentinel = s.server.client.PubSubNumSub(ctx, helloChannel).Val()[helloChannel] > 0
	if !s.hasSentinel {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, helloLimit)
	defer cancel()
	hellos := s.server.client.Subscribe(limited, helloChannel)
	defer hellos.Close()
	var fields []string
	if hello, err := hellos.ReceiveMessage(limited); err == nil {
		fields = strings.Split(hello.Payload, ",")
	}
	if len(fields) == 8 && isOwnAddress(ctx, s.server.plain.Server, fields[5], fields[6]) {
		return unfit("it is the master of a Sentinel group. After a failover, this address would lead to a replica, and keys would stay on the new master. "+
			"Give --redis an address that follows the master, such as that of HAProxy.%s", ownredis.Instead("sentinel"))
	}
	return nil
}

// isOwnAddress reports whether an address names a server itself. Another name of it does not count, because it may move.
func isOwnAddress(ctx context.Context, address, host, port string) bool {
	hosts, _ := net.DefaultResolver.LookupHost(ctx, host) // a Sentinel may announce a name
	if net.ParseIP(host).IsLoopback() {
		hosts = append(hosts, "localhost")
	}
	return slices.ContainsFunc(append(hosts, host), func(own string) bool { return net.JoinHostPort(own, port) == address })
}
