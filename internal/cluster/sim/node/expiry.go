package node

import (
	"math"
	"strconv"
	"strings"
)

var expiryCommands = []*command{
	{name: "expire", arity: -3, run: doExpire},
	{name: "pexpire", arity: -3, run: doExpire},
	{name: "pexpireat", arity: -3, run: doExpire},
	{name: "ttl", arity: 2, run: doTTL},
	{name: "pttl", arity: 2, run: doPTTL},
	{name: "persist", arity: 2, run: doPersist},
}

// doExpire runs EXPIRE, PEXPIRE and PEXPIREAT. Their options are not supported.
func doExpire(n *Node, argv []string) any {
	name := strings.ToLower(argv[0])
	if len(argv) > 3 {
		n.session.unknown = "the options of " + name
		return errSyntax
	}
	when, fine := integer(argv[2])
	if !fine {
		return errNotInteger
	}
	if name[0] == 'e' {
		if when > math.MaxInt64/1000 || when < math.MinInt64/1000 {
			return errExpireTime(name)
		}
		when *= 1000
	}
	if !strings.HasSuffix(name, "at") {
		if when > math.MaxInt64-n.now {
			return errExpireTime(name)
		}
		when += n.now
	}
	return n.expire(argv[1], when)
}

func (n *Node) expire(key string, when int64) any {
	e := n.find(key)
	if e == nil {
		return int64(0)
	}
	if when <= n.now && !n.role.replica { // a replica waits until its master sends the DEL
		n.delete(key)
		return int64(1)
	}
	n.edit(key)
	e.expire = when
	if n.replicates() {
		n.effect("PEXPIREAT", key, strconv.FormatInt(when, 10))
	}
	return int64(1)
}

// Replies of TTL and PTTL if the key does not exist, or never expires.
const (
	noKey    = int64(-2)
	noExpiry = int64(-1)
)

// expiryOf returns when a key expires, or noKey or noExpiry.
func (n *Node) expiryOf(key string) int64 {
	e := n.find(key)
	switch {
	case e == nil:
		return noKey
	case e.expire == 0:
		return noExpiry
	}
	return e.expire
}

func (n *Node) ttl(key string) int64 {
	t := n.expiryOf(key)
	if t < 0 {
		return t
	}
	return max(t-n.now, 0)
}

// toSeconds rounds milliseconds to seconds.
func toSeconds(ms int64) int64 {
	if ms < 0 {
		return ms
	}
	return int64((uint64(ms) + 500) / 1000) // in a uint64, the sum cannot overflow
}

func doTTL(n *Node, argv []string) any  { return toSeconds(n.ttl(argv[1])) }
func doPTTL(n *Node, argv []string) any { return n.ttl(argv[1]) }

func doPersist(n *Node, argv []string) any {
	e := n.find(argv[1])
	if e == nil || e.expire == 0 {
		return int64(0)
	}
	n.edit(argv[1])
	e.expire = 0
	n.verbatim(argv)
	return int64(1)
}
