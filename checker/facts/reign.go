package facts

import (
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// Reign is a time in which a node was the master. It begins when a Sentinel names the node, or when the node runs the
// command of a host. Two reigns overlap if a replaced master still ran such commands.
type Reign struct {
	Node string
	Period
	// Began is nil for the first master. Rightful is the node that was the rightful master until then, if that is another.
	Began    *history.Event
	Rightful string
	// IsStale is set if a replaced master ran commands, and nobody then announced it.
	IsStale bool
}

// succession follows the masters through a history.
type succession struct {
	all []*Reign
	// acting has the reign of each node that has shown no sign of a demotion or a restart.
	acting map[string]*Reign
}

// Reigns returns nil if the servers have no replicas.
func (r *Run) Reigns() []*Reign { return r.reigns() }

func (r *Run) findReigns() []*Reign {
	if !r.FailsOver() || len(r.Tenures) == 0 {
		return nil
	}
	first := &Reign{Node: r.firstMaster()}
	s := succession{all: []*Reign{first}, acting: map[string]*Reign{first.Node: first}}
	for i := range r.History.Events {
		e := &r.History.Events[i]
		if e.Kind == history.Master || e.Kind == history.Record && e.Lock == r.Tenures[0].Set.Lock {
			s.follow(e)
		}
	}
	s.current().To = r.End().T
	rightful, reigned := first.Node, map[string]bool{}
	for _, m := range s.all {
		if m.Node != rightful {
			announced := r.MasterFrom(m.Node, Pos(m.Began)-1)
			m.Rightful, m.IsStale = rightful, reigned[m.Node] && (announced.Event == nil || announced.T > m.From+tolerance.Announcement)
		}
		if reigned[m.Node] = true; !m.IsStale {
			rightful = m.Node
		}
	}
	return s.all
}

// firstMaster returns the node that gave the lock before any fault. Without one, it returns the first node, which
// is the master when a run starts.
func (r *Run) firstMaster() string {
	for i := range r.History.Events {
		switch e := &r.History.Events[i]; {
		case e.Kind == history.Fault || e.Kind == history.Master:
			return r.LockNodes()[0]
		case e.Kind == history.Record && !ByNobody(e):
			return e.Node
		}
	}
	return r.LockNodes()[0]
}

func (s *succession) current() *Reign { return s.all[len(s.all)-1] }

func (s *succession) follow(e *history.Event) {
	isChange := e.Kind == history.Record
	switch old := s.current(); {
	case e.Node == old.Node:
	case isChange && e.Change.How == history.ChangeExpire:
	case isChange && ByNobody(e):
		delete(s.acting, e.Node)
	case isChange && s.acting[e.Node] != nil:
		s.acting[e.Node].To = e.T
	default:
		old.To = e.T
		s.all = append(s.all, &Reign{Node: e.Node, Period: Period{From: e.T}, Began: e})
		s.acting[e.Node] = s.current()
	}
}
