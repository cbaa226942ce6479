package remote

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"lockchaos/internal/cluster/local/outside"
)

// loan holds the plain servers that one run uses. Without plain servers, its methods do nothing.
type loan struct {
	plains *plainServers
	nodes  map[string]*plainServer // by node in the run
	prefix string                  // the prefix of all keys of the run; empty without plain servers
}

// lend returns the plain servers among the members of a run.
func (p *plainServers) lend(members map[string]Member) *loan {
	l := &loan{plains: p, nodes: map[string]*plainServer{}}
	for node, m := range members {
		for _, s := range p.servers {
			if m.isPlain() && s.name == m.Name {
				l.nodes[node] = s
			}
		}
	}
	if len(l.nodes) > 0 {
		l.prefix = p.nextPrefix()
	}
	return l
}

// answerLimit is the time limit for a question of our own to a plain server.
const answerLimit = 2 * time.Second

// ping checks before a run that all plain servers still answer. Without this check, the run would
// only time out, and its error would not name the server.
func (l *loan) ping(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	var all error
	for node, s := range l.nodes {
		if err := s.client.Ping(ctx).Err(); err != nil {
			all = errors.Join(all, fmt.Errorf("node %s: the plain server %s does not answer: %w", node, s, err))
		}
	}
	return all
}

// outside describes the servers for cluster/local.
func (l *loan) outside() map[string]outside.Server {
	list := map[string]outside.Server{}
	for node, s := range l.nodes {
		list[node] = s.outside(l.plains.session, nil)
	}
	return list
}

// deleteKeys deletes the keys that the run has left. It may be called twice.
func (l *loan) deleteKeys() error {
	return l.plains.sweep(l.prefix, slices.Collect(maps.Values(l.nodes)))
}
