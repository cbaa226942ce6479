package app

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/cluster/witness"
	"lockchaos/internal/commands/app/addresses"
)

// decideControl handles a command without keys.
func (r *redisConn) decideControl(words [][]byte) witness.Order {
	onReply, rewrite := r.control(words)
	switch {
	case onReply != nil:
		rewrite = func(reply []byte) []byte {
			onReply(reply[0] == '+')
			return reply
		}
	case r.front.private && bytes.EqualFold(words[0], []byte("RESET")):
		return witness.Order{Then: []string{"AUTH", r.front.options.Password}}
	case rewrite == nil:
		return witness.Order{}
	}
	return witness.Order{Done: func(_, _ []witness.Look, reply []byte) ([]byte, error) { return rewrite(reply), nil }}
}

// control follows a command without keys. It returns what must happen when the reply comes: onReply
// learns whether the command succeeded, or rewrite changes the reply. Both may be nil.
func (r *redisConn) control(words [][]byte) (onReply func(ok bool), rewrite func([]byte) []byte) {
	name, argument, db := strings.ToUpper(string(words[0])), "", r.db.Load()
	if len(words) > 1 {
		argument = string(words[1])
	}
	switch name {
	case "SELECT":
		chosen, _ := strconv.ParseInt(argument, 10, 64) // the server refuses other texts
		r.db.Store(chosen)
		return func(ok bool) {
			if !ok {
				r.db.CompareAndSwap(chosen, db)
			}
		}, nil
	case "RESET":
		r.db.Store(0)
	case "FLUSHALL", "FLUSHDB":
		return func(ok bool) {
			if ok {
				r.recordFlush(func(d int) bool { return d == int(db) || name == "FLUSHALL" })
			}
		}, nil
	case "SENTINEL", "CLUSTER":
		argument = strings.ToUpper(argument)
		return nil, r.lab.localAddresses(r.front, r.client, argument == "SENTINELS").For(name, argument)
	case "INFO", "ROLE":
		return nil, addresses.Map(r.replicationAddress).For(name, "")
	}
	return nil, nil
}

// replicationAddress maps a master or a replica. Health checks read these addresses too, so a server
// that we may not or cannot use keeps its address.
func (r *redisConn) replicationAddress(host, port string) (string, string) {
	if r.front.options.Network == "unix" || !r.lab.servers.Owned && !isLoopback(host) {
		return host, port
	}
	return r.lab.localAddresses(r.front, r.client, false)(host, port)
}

// recordFlush records that the locks of some databases are gone.
func (r *redisConn) recordFlush(is func(db int) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, l := range r.locks {
		for _, h := range slices.Clone(l.open) {
			if slices.Contains(h.servers, r.front) && is(h.db) {
				r.leave(h, r.front.node, Replaced, time.Now())
			}
		}
	}
}
