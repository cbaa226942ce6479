package notation

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// server derives the changes of one lock from the answers to the hosts, as if all answers were true.
// If a host gets the lock while another host still has it, an active fault is assumed to be the
// cause.
type server struct {
	h      *history.History
	out    []history.Event
	owner  string // the owner of the lock; "" if it is free
	host   string
	until  time.Duration
	clocks bool              // a clock fault has struck since the owner took the lock
	losses bool              // a fault that loses state has struck since the owner took the lock
	second bool              // n2 is the master, not n1
	on     map[string]string // by owner value: the old master that still has the lock
}

// WithRecord adds the changes on servers to a history without them, and renumbers its events.
// If obliging is set, an extend gets the lock even if another host has it.
func WithRecord(h *history.History, obliging bool) *history.History {
	if slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Record }) {
		return h
	}
	locks := map[string]*server{}
	var names []string
	for _, e := range h.Events {
		if e.Do == history.Acquire && locks[e.Lock] == nil {
			locks[e.Lock] = &server{h: h, on: map[string]string{}}
			names = append(names, e.Lock)
		}
	}
	out := &history.History{Header: h.Header, Complete: h.Complete, Truncated: h.Truncated}
	put := func(e history.Event) {
		e.Seq = int64(len(out.Events)) + 1
		out.Events = append(out.Events, e)
	}
	for _, name := range names {
		for _, n := range nodesOf(h) {
			put(history.Event{Kind: history.Record, Lock: name, Node: n, Change: &history.Change{How: history.ChangeFound}})
		}
	}
	calls := map[int64]history.Event{}
	for i, e := range h.Events {
		if e.Kind == history.Call {
			calls[e.Op] = e
		}
		for _, name := range names {
			s := locks[name]
			s.out = nil
			s.step(e, calls[e.Op], h.Events[i+1:], name, obliging)
			for _, c := range s.out {
				c.T = e.T
				put(c)
			}
		}
		put(e)
	}
	return out
}

func nodesOf(h *history.History) []string {
	names := []string{"n1", "n2", "n3", "n4", "n5"}
	if h.Header.System == "sentinel" {
		return names[:2]
	}
	return names[:max(1, 2*h.Header.Quorum-1)]
}

func (s *server) step(e, call history.Event, rest []history.Event, name string, obliging bool) {
	if s.owner != "" && s.until <= e.T && !obliging {
		s.put(name, s.node(), history.Event{Owner: s.owner, Change: &history.Change{How: history.ChangeExpire}})
		s.owner = ""
	}
	switch {
	case e.Kind == history.Fault && e.Fault.Step == history.FaultProved && s.h.Header.System != "sentinel" &&
		s.endsNode(e.Fault.ID) && slices.Contains(e.Fault.Targets, "n1"):
		s.put(name, s.node(), history.Event{Change: &history.Change{How: history.ChangeFound, Start: 2}})
		s.owner = ""
		return
	case e.Kind == history.Fault && e.Fault.Step == history.FaultStart:
		f := facts.Fault{Effects: e.Fault.Effects}
		s.clocks = s.clocks || f.Does(facts.ClockFaults...)
		s.losses = s.losses || f.Does(facts.StateLoss...)
		return
	case e.Kind == history.Call && e.Do == history.Release && e.Lock == name: // assume that the server gets the release at once
		for _, x := range rest {
			if x.Op == e.Op {
				s.release(x, name)
				break
			}
		}
		return
	case e.Kind != history.Return || e.Lock != name:
		return
	}
	value := s.value(e)
	until := max(call.T+s.h.Header.TTL, e.T+e.Validity)
	switch ok := e.Result == history.OK; {
	case e.Do == history.Acquire && (ok || e.Result == history.Unknown && s.owner == "" && refusedNext(rest, e)):
		if !ok {
			value = fmt.Sprintf("%s?%d", e.Host, e.Op)
		}
		if s.owner != "" {
			s.lose(name, e.T)
		}
		s.take(name, history.ChangeSet, value, e.Host, until)
	case e.Do == history.Extend && ok && s.on[value] == "" && !obliging && s.owner != "" && s.owner != value:
		s.put(name, s.node(), history.Event{Owner: s.owner, Host: e.Host, Change: &history.Change{How: history.ChangeExtend, Until: until}})
	case e.Do == history.Extend && ok:
		how := history.ChangeExtend
		if s.owner != value && s.on[value] == "" {
			how = history.ChangeSet
		}
		s.take(name, how, value, e.Host, until)
	}
}

// endsNode reports whether any step of a fault declares that it ends a node.
func (s *server) endsNode(id string) bool {
	return slices.ContainsFunc(s.h.Events, func(e history.Event) bool {
		return e.Fault != nil && e.Fault.ID == id && slices.Contains(e.Fault.Effects, history.EndsNode)
	})
}

// value returns the owner value of the grant of e.
func (s *server) value(e history.Event) string {
	for _, x := range s.h.Events {
		if x.Kind == history.Return && x.Op == e.Grant && x.Owner != "" {
			return x.Owner
		}
	}
	return fmt.Sprintf("%s#%d", e.Host, e.Grant)
}

// release deletes the lock, whoever its owner is.
func (s *server) release(e history.Event, name string) {
	if e.Result != history.OK {
		return
	}
	removed := history.Event{Owner: s.value(e), Host: e.Host, Change: &history.Change{How: history.ChangeDelete}}
	switch at := s.on[removed.Owner]; {
	case at != "":
		s.put(name, at, removed)
	case s.owner != "":
		removed.Owner, s.owner = s.owner, ""
		s.put(name, s.node(), removed)
	}
}

// refusedNext reports whether the next acquire of another host was refused, which shows that
// somebody had the lock.
func refusedNext(rest []history.Event, e history.Event) bool {
	for _, x := range rest {
		if x.Kind == history.Return && x.Do == history.Acquire && x.Lock == e.Lock && x.Host != e.Host {
			return x.Result == history.Refused
		}
	}
	return false
}

// lose removes a lock that another host is about to get.
func (s *server) lose(name string, now time.Duration) {
	switch {
	case s.until <= now, s.clocks:
		s.put(name, s.node(), history.Event{Owner: s.owner, Change: &history.Change{How: history.ChangeExpire}})
	case s.h.Header.System == "sentinel":
		s.on[s.owner], s.second = s.node(), !s.second
	case s.losses:
		s.put(name, s.node(), history.Event{Change: &history.Change{How: history.ChangeFound, Start: 2}})
	}
	s.clocks, s.losses = false, false
}

func (s *server) node() string {
	if s.second {
		return "n2"
	}
	return "n1"
}

func (s *server) take(name, how, value, host string, until time.Duration) {
	node := s.node()
	if at := s.on[value]; at != "" {
		node = at
	} else {
		s.owner, s.host, s.until = value, host, until
	}
	s.put(name, node, history.Event{Owner: value, Host: host, Change: &history.Change{How: how, Until: until}})
}

// put adds a change. If the lock needs a quorum, put adds the change for every server.
func (s *server) put(name, node string, e history.Event) {
	e.Kind, e.Lock = history.Record, name
	nodes := []string{node}
	if s.h.Header.Quorum > 1 {
		nodes = nodesOf(s.h)
	}
	for _, e.Node = range nodes {
		s.out = append(s.out, e)
	}
}

// withLedger adds a ledger to a complete history without one. The ledger matches the answers to the
// hosts.
func withLedger(h *history.History) *history.History {
	has := func(kind history.Kind) bool {
		return slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Kind == kind })
	}
	end := len(h.Events) - 1
	if !h.Complete || end < 0 {
		return h
	}
	var value int64
	var lines []history.Event
	for _, e := range h.Events {
		if e.Kind == history.Ledger && e.Result == history.OK && e.Do == history.Write {
			value = e.Value
		}
		answered := e.Kind == history.Return && (e.Result == history.OK || e.Result == history.Refused)
		if has(history.Ledger) || !answered || e.Do != history.Read && e.Do != history.Write {
			continue
		}
		line := history.Event{Kind: history.Ledger, Do: e.Do, Host: e.Host, Op: e.Op, Grant: e.Grant, Lock: e.Lock, Result: e.Result, Before: value, Value: value}
		if e.Do == history.Write && e.Result == history.OK {
			line.Value = e.Value
			value = e.Value
		}
		lines = append(lines, line)
	}
	if !has(history.Final) {
		lines = append(lines, history.Event{Kind: history.Final, Value: value})
	}
	h.Events = slices.Insert(h.Events, end, lines...)
	for i := end; i < len(h.Events); i++ {
		h.Events[i].Seq, h.Events[i].T = int64(i)+1, h.Events[len(h.Events)-1].T
	}
	return h
}
