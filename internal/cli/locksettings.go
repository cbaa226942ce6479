package cli

import (
	"fmt"
	"strings"
)

// lockSetting can follow the name of a lock, as in sentinel:wait=1. The help of versus and docs/settings.md both list them.
type lockSetting struct{ example, meaning string }

var (
	generalSettings = []lockSetting{
		{"hardened", "Adds the usual safeguards, such as an append-only file."},
		{"persistence=always", "Overrides --persistence for this lock."},
		{"down_after=5s", "Overrides --down-after for this lock. For etcd, it sets the election timeout."},
		{"restart_delay=10s", `Keeps a crashed server down for this long. With "auto", the server stays down until the lease and any failover are over.`},
		{"min_replicas=1", "Sets min-replicas-to-write in Redis, or makes the standby of PostgreSQL synchronous."},
		{"pause_writes=true", "Pauses writes on the master during a planned failover."},
		{"watchdog=true", "Makes a built-in lock renew its lease while the holder works."},
		{"nodes=3", "Sets the number of servers for Redlock. nodes=managed runs a lock for one Redis on an imitation of a managed service."},
		{"replicas=1", "Sets the number of replicas for Sentinel."},
		{"kind=fair", "Selects one of a library's locks. chaos list libraries shows the kinds."},
		{"wait=1", "Sets any other option of the lock or library. This one makes each acquire wait for a replica."},
	}
	ownRedisSettings = []lockSetting{
		{"config=FILE", "Reads redis.conf, sentinel.conf, or the saved output of CONFIG GET '*' or SENTINEL MASTERS."},
		{"master=NAME", "Selects one master, if the config file has several."},
		{"maxmemory=2gb", "Sets one Redis setting, by the name that it has in Redis."},
		{"stock", "Uses all defaults of Redis and of the client, including Sentinel's down-after of 30s. --down-after and --persistence still apply."},
	}
)

func settingRows(settings []lockSetting) string {
	var b strings.Builder
	for _, s := range settings {
		fmt.Fprintf(&b, "\n  %-20s%s", s.example, s.meaning)
	}
	return b.String()
}
