package node

import (
	"strconv"
	"strings"

	"lockchaos/internal/cluster/sim/node/resp"
)

// redisVersion is the Redis version that the node imitates.
const redisVersion = "7.0.15"

var serverCommands = []*command{
	{name: "ping", arity: -1, run: doPing},
	{name: "time", arity: 1, run: doTime},
	{name: "info", arity: -1, run: doInfo},
	{name: "dbsize", arity: 1, run: doDBSize},
	{name: "flushall", arity: -1, run: doFlush},
	{name: "flushdb", arity: -1, run: doFlush},
	{name: "replicaof", arity: 3, noScript: true, run: doReplicaOf},
	{name: "wait", arity: 3, noScript: true, run: doWait},
	{name: "del", arity: -2, run: doDel},
	{name: "unlink", arity: -2, run: doDel},
	{name: "exists", arity: -2, run: doExists},
	{name: "type", arity: 2, run: doType},
}

func doTime(n *Node, _ []string) any {
	t := n.clock.at(n.real)
	return []any{strconv.FormatInt(t.Unix(), 10), strconv.Itoa(t.Nanosecond() / 1000)}
}

// doInfo returns the few lines that proofs and clients need, for any section.
func doInfo(n *Node, _ []string) any {
	role := "master"
	if n.role.replica {
		role = "slave"
	}
	return "# Server\r\nredis_version:" + redisVersion + "\r\nrun_id:" + n.runID +
		"\r\n\r\n# Memory\r\nnumber_of_cached_scripts:" + strconv.Itoa(len(n.scripts)) +
		"\r\n\r\n# Replication\r\nrole:" + role + "\r\n"
}

func doDBSize(n *Node, _ []string) any {
	n.sweep()
	return int64(len(n.keys))
}

func doFlush(n *Node, argv []string) any {
	if len(argv) > 2 || len(argv) == 2 && !strings.EqualFold(argv[1], "sync") && !strings.EqualFold(argv[1], "async") {
		return errSyntax
	}
	for key := range n.keys { // the order does not matter
		n.drop(key)
	}
	if n.replicates() {
		n.effect(strings.ToUpper(argv[0]))
	}
	return ok
}

// doWait answers at once, because the node itself knows no replicas.
func doWait(n *Node, argv []string) any {
	if n.role.replica {
		return errWaitReplica
	}
	if _, fine := integer(argv[1]); !fine {
		return errNotInteger
	}
	ms, fine := integer(argv[2])
	switch {
	case !fine:
		return errBadTimeout
	case ms < 0:
		return errNegTimeout
	}
	return int64(0)
}

func doDel(n *Node, argv []string) any {
	gone := int64(0)
	for _, key := range argv[1:] {
		if n.find(key) != nil {
			n.delete(key)
			gone++
		}
	}
	return gone
}

func doExists(n *Node, argv []string) any {
	there := int64(0)
	for _, key := range argv[1:] {
		if n.find(key) != nil {
			there++
		}
	}
	return there
}

func doType(n *Node, argv []string) any {
	if e := n.find(argv[1]); e != nil {
		return kindNames[e.kind]
	}
	return resp.Status("none")
}
