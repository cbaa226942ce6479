package diagnosis

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file says which servers could grant the lock at the end of an outage.

// servers is the state of the lock service then.
type servers struct {
	Outage
	r *facts.Run
	// active has the faults that had begun, and that nothing had repaired in time for a client to notice.
	active []*facts.Fault
	// granting has the servers whose answer counts: the master, or else all. needed of them must answer.
	granting []string
	needed   int
	// promoted is when the master took over, and known when the last Sentinel announced that. Both are 0 for the first master.
	promoted, known time.Duration
	// named has the master that each Sentinel has last announced.
	named map[string]string
}

func serversAt(r *facts.Run, o Outage) *servers {
	s := &servers{Outage: o, r: r, needed: 1, named: map[string]string{}}
	for _, f := range r.Faults {
		lasts := f.Heal != nil && f.Heal.T >= o.To-tolerance.LongWait || f.Does(history.StrandsConnections)
		if f.Start != nil && f.Proved != nil && f.Start.T < o.To && lasts {
			s.active = append(s.active, f)
		}
	}
	all := r.LockNodes()
	if o.Traffic != nil { // the record lacks a lock that has no single key
		all = o.Traffic.Servers
	}
	switch members := r.History.Header.Members; {
	case members > 0:
		s.findMembers(members)
	case r.FailsOver() || len(all) > 2*r.Quorum()-1 && r.Quorum() == 1:
		s.findMaster()
	default:
		s.granting, s.needed = all, r.Quorum()
	}
	return s
}

// findMembers finds the members of a replicated service that are in touch with a majority. Any of them serves a client.
func (s *servers) findMembers(members int) {
	var live []string
	for i := range members {
		if name := "n" + strconv.Itoa(i+1); !s.isDown(name) {
			live = append(live, name)
		}
	}
	for _, name := range live {
		peers := slices.DeleteFunc(slices.Clone(live), func(peer string) bool { return s.isCut(name, peer) || s.isCut(peer, name) })
		if len(peers) > members/2 {
			s.granting = append(s.granting, name)
		}
	}
}

func (s *servers) findMaster() {
	master := ""
	if i := slices.IndexFunc(s.r.Tenures, func(t *facts.Tenure) bool { return !facts.ByNobody(t.Set) || len(t.Grants) > 0 }); i >= 0 {
		master = s.r.Tenures[i].Node
	} else if s.Traffic != nil && s.layout() != Cluster {
		master = s.Traffic.Servers[0]
	}
	for _, e := range s.r.Masters {
		if e.T > s.To {
			break
		}
		if e.Node != master {
			master, s.promoted = e.Node, e.T
		}
		s.known = e.T
		if e.Text != e.Node && e.Text != history.ByCluster { // a standby announces itself
			s.named[e.Text] = e.Node
		}
	}
	if master != "" {
		s.granting = []string{master}
	}
}

func (s *servers) layout() string {
	if s.Traffic == nil {
		return ""
	}
	return s.Traffic.Layout
}

// master is "" unless a failover has chosen one.
func (s *servers) master() string {
	if s.promoted == 0 || s.needed > 1 || len(s.granting) != 1 {
		return ""
	}
	return s.granting[0]
}

// isDown reports whether a server is dead or hung.
func (s *servers) isDown(node string) bool {
	return slices.ContainsFunc(s.active, func(f *facts.Fault) bool {
		return f.Does(history.EndsNode, history.StopsNode) && slices.Contains(f.Targets, node)
	})
}

func (s *servers) isCut(from, node string) bool {
	return slices.ContainsFunc(s.active, func(f *facts.Fault) bool {
		return f.Does(history.CutsLinks) && slices.Contains(f.Targets, from+">"+node)
	})
}

// disputed returns nil unless the live Sentinels have last announced different masters.
func (s *servers) disputed() []string {
	named := maps.Clone(s.named)
	maps.DeleteFunc(named, func(sentinel, _ string) bool { return s.isDown(sentinel) })
	if masters := slices.Compact(slices.Sorted(maps.Values(named))); len(masters) > 1 {
		return masters
	}
	return nil
}

// calmSince returns the last repair of a server or a link, or else the start of the outage.
func (s *servers) calmSince() time.Duration {
	since := s.From
	for _, f := range s.r.Faults {
		if f.Start == nil || f.Start.T >= s.To || slices.Contains(s.active, f) || f.ID == history.Deadline {
			continue
		}
		if f.Does(history.EndsNode, history.StopsNode, history.CutsLinks) && f.Heal != nil {
			since = max(since, f.Heal.T)
		}
	}
	return since
}

// hitsLinkOf reports whether a fault acts on a link from a worker to a lock server.
func hitsLinkOf(f *facts.Fault, worker string) bool {
	return slices.ContainsFunc(f.Targets, func(link string) bool {
		from, to, isLink := strings.Cut(link, ">")
		return isLink && from == worker && to != history.Resource
	})
}
