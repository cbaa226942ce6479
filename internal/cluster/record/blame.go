package record

import (
	"slices"

	"lockchaos/internal/history"
)

// blame finds the host whose command made a change. can reports whether a request is a possible
// cause.
func (s *Server) blame(e *history.Event, can func(*request) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	best := s.best(e.Change.How, e.Owner, can)
	if len(best) == 0 {
		return
	}
	if e.Change.How == history.ChangeExpire {
		// The lease was over, so the server may have removed the lock by itself. The change is a
		// delete only if the command names the owner, and its reply confirms that the lock still
		// existed.
		if r := best[0]; !r.replied || r.refused || !slices.Contains(r.args, e.Owner) {
			return
		}
		e.Change.How = history.ChangeDelete
	}
	// A request is marked only if no other fits as well. Otherwise the owner's next change would be blamed on another host.
	if len(best) == 1 {
		best[0].blamed = true
	}
	var hosts []string
	for _, r := range best {
		if !slices.Contains(hosts, r.client.host) {
			hosts = append(hosts, r.client.host)
		}
	}
	if len(hosts) > 1 {
		slices.Sort(hosts)
		e.Change.Maybe = hosts
		return
	}
	e.Host, e.Change.Sent = hosts[0], best[0].sent
}

// best returns the requests that explain a change best. mu must be held.
func (s *Server) best(how, owner string, can func(*request) bool) (best []*request) {
	most := 0
	for _, r := range s.pending {
		switch p := r.score(how, owner); {
		case p == 0 || p < most || !can(r):
		case p > most:
			best, most = []*request{r}, p
		default:
			best = append(best, r)
		}
	}
	return best
}

// score returns how well a request explains a change; 0 means not at all. Most requests make only
// one change. So a request without a change so far explains it better.
func (r *request) score(how, owner string) int {
	p := r.baseScore(how, owner)
	if p > 0 && !r.blamed {
		p += 4
	}
	return p
}

// baseScore is the score without regard to earlier changes by the request.
func (r *request) baseScore(how, owner string) int {
	namesOwner, sets := slices.Contains(r.args, owner), how == history.ChangeSet
	foreign := r.can.compares && !namesOwner // the lock has another owner, so the command should not change it
	switch {
	case !r.can.can(how), sets && !namesOwner && !r.script:
		return 0
	case r.refused && !namesOwner && (sets || foreign || !r.script): // the reply of a script can mean anything
		return 0
	case sets && namesOwner:
		return 4
	case foreign:
		return 1
	case r.replied:
		return 3
	}
	return 2
}
