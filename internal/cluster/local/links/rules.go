package links

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/Shopify/toxiproxy/v2/stream"

	"lockchaos/internal/cluster"
)

// direction is a cluster.Direction as an index.
type direction int

const (
	requests direction = iota
	replies
	directions
)

func (d direction) String() string {
	return string([]cluster.Direction{cluster.Requests, cluster.Replies}[d])
}

// rule is an active cluster.Rule.
type rule struct {
	id     string
	drop   bool
	silent bool
	on     [directions]bool
	names  map[string]bool // in upper case; nil means everything
	// only gets the first command that matches. It is nil if the rule applies to each.
	only *atomic.Pointer[stream.StreamChunk]
}

// takes reports whether the rule applies to a piece that matches it.
func (r *rule) takes(p *piece) bool {
	return r.only == nil || r.only.CompareAndSwap(nil, p.chunk) || r.only.Load() == p.chunk
}

func newRule(id string, r cluster.Rule) (rule, error) {
	out := rule{id: id, drop: r.Drop, silent: r.Silent}
	switch {
	case r.Silent && (len(r.Commands) > 0 || r.Direction != cluster.Both):
		return out, fmt.Errorf("a silent rule needs the direction %q, and no commands", cluster.Both)
	case len(r.Commands) > 0 && r.Direction != cluster.Requests && r.Direction != "":
		return out, fmt.Errorf("a rule with commands needs the direction %q, not %q: replies do not name their command",
			cluster.Requests, r.Direction)
	case len(r.Commands) > 0 || r.Direction == cluster.Requests:
		out.on[requests] = true
	case r.Direction == cluster.Replies:
		out.on[replies] = true
	case r.Direction == cluster.Both || r.Direction == "":
		out.on = [directions]bool{true, true}
	default:
		return out, fmt.Errorf("unknown direction %q: use %s, %s or %s",
			r.Direction, cluster.Requests, cluster.Replies, cluster.Both)
	}
	for _, c := range r.Commands {
		if out.names == nil {
			out.names = map[string]bool{}
		}
		out.names[strings.ToUpper(c)] = true
	}
	if r.Once {
		out.only = new(atomic.Pointer[stream.StreamChunk])
	}
	return out, nil
}

// ruleSet holds all rules of a link at one time. It never changes. When another set replaces it,
// changed is closed.
type ruleSet struct {
	rules   []rule
	quiet   [directions]bool // no rule applies to this direction
	cut     [directions]bool // a rule drops everything
	drops   [directions]bool // a rule drops something
	silent  bool             // a rule is silent
	died    bool             // a silent rule drops
	changed chan struct{}
}

func newRuleSet(rules []rule) *ruleSet {
	rs := &ruleSet{rules: rules, changed: make(chan struct{})}
	for d := range directions {
		rs.quiet[d] = true
		for _, r := range rules {
			if !r.on[d] {
				continue
			}
			rs.quiet[d] = false
			rs.silent, rs.died = rs.silent || r.silent, rs.died || r.silent && r.drop
			rs.drops[d] = rs.drops[d] || r.drop
			rs.cut[d] = rs.cut[d] || r.drop && r.names == nil
		}
	}
	return rs
}

// find returns the index of a rule, or -1.
func (rs *ruleSet) find(id string) int {
	return slices.IndexFunc(rs.rules, func(r rule) bool { return r.id == id })
}

type verdict uint8

const (
	passes verdict = iota
	held
	dropped
)

// judge returns what the rules do to a piece. Dropping has priority over holding.
func (rs *ruleSet) judge(d direction, p *piece) verdict {
	v := passes
	if p.passed {
		return v
	}
	for i := range rs.rules {
		r := &rs.rules[i]
		if !r.on[d] || r.names != nil && !(p.starts && (r.names[p.name] || r.names[p.onlyCall])) {
			continue
		}
		if !r.takes(p) {
			continue
		}
		if r.drop {
			return dropped
		}
		v = held
	}
	return v
}
