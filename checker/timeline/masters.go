package timeline

import (
	"slices"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// Master is an interval in which a node was the master. It begins when a Sentinel names the node, or when the node
// runs the command of a host. Two intervals overlap if a replaced master still ran such commands.
type Master struct {
	Node string `json:"node"`
	Interval

	began *history.Event // nil for the first master
}

// succession follows the masters through a history.
type succession struct {
	all []*Master
	// acting has the interval of each node that has shown no sign of a demotion or a restart.
	acting map[string]*Master
}

// masters returns the masters in the window of t. It returns nil if the servers have no replicas.
func masters(r *facts.Run, t *Timeline) (shown []Master) {
	if !r.FailsOver() || len(t.Nodes) == 0 || len(r.Tenures) == 0 {
		return nil
	}
	first := &Master{Node: firstMaster(r, t)}
	s := succession{all: []*Master{first}, acting: map[string]*Master{first.Node: first}}
	for i := range r.History.Events {
		e := &r.History.Events[i]
		if e.Kind == history.Master || e.Kind == history.Record && e.Lock == r.Tenures[0].Set.Lock {
			s.follow(e)
		}
	}
	s.current().To = t.End
	for _, m := range s.all {
		if t.in(m.Interval) && len(shown) < maxDrawn {
			shown = append(shown, *m)
		}
	}
	return shown
}

// firstMaster returns the node that gave the lock before any fault. Without one, it returns the first node, which
// is the master when a run starts.
func firstMaster(r *facts.Run, t *Timeline) string {
	for i := range r.History.Events {
		switch e := &r.History.Events[i]; {
		case e.Kind == history.Fault || e.Kind == history.Master:
			return t.Nodes[0]
		case e.Kind == history.Record && !facts.ByNobody(e):
			return e.Node
		}
	}
	return t.Nodes[0]
}

func (s *succession) current() *Master { return s.all[len(s.all)-1] }

func (s *succession) follow(e *history.Event) {
	isChange := e.Kind == history.Record
	switch {
	case e.Node == s.current().Node:
	case isChange && e.Change.How == history.ChangeExpire:
	case isChange && facts.ByNobody(e):
		delete(s.acting, e.Node)
	case isChange && s.acting[e.Node] != nil:
		s.acting[e.Node].To = e.T
	default:
		s.current().To = e.T
		s.all = append(s.all, &Master{Node: e.Node, Interval: Interval{From: e.T}, began: e})
		s.acting[e.Node] = s.current()
	}
}

// withPromotions returns the moments of t, and among them each change of the master, as far as there is room.
func withPromotions(t *Timeline) []Moment {
	if len(t.Moments) == 0 {
		return t.Moments
	}
	s := storyteller{moments: slices.Clone(t.Moments)}
	for _, m := range t.Masters {
		if e := m.began; e != nil && e.T >= t.From && len(s.moments) < maxMoments {
			s.add(facts.Pos(e), e.Seq, e.T, m.Node, 0, "%s is now the master", m.Node)
		}
	}
	return s.settle()
}
