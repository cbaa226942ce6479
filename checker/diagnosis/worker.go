package diagnosis

import (
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/text/clean"
)

// This file collects the evidence about one worker.

// worker is one that could not work at the end of an outage.
type worker struct {
	*servers
	name string
	// calls has its acquires and releases that were under way during the outage.
	calls []*facts.Op
	links []history.LinkTraffic
	// usable has the granting servers that ran, and that it could reach. served is since when that was so.
	usable []string
	served time.Duration
}

func newWorker(s *servers, name string) *worker {
	w := &worker{servers: s, name: name, served: max(s.calmSince(), s.promoted)}
	for _, o := range s.r.OpsOf(name) {
		isOfLock := o.Call.Do == history.Acquire || o.Call.Do == history.Release
		if isOfLock && o.Call.T < s.To && s.r.ReturnTime(o) > s.From {
			w.calls = append(w.calls, o)
		}
	}
	if s.Traffic != nil {
		w.links = slices.DeleteFunc(slices.Clone(s.Traffic.Links), func(l history.LinkTraffic) bool { return l.Host != name })
	}
	w.usable = slices.DeleteFunc(slices.Clone(s.granting), w.isAway)
	return w
}

// isAway reports whether a fault keeps a server from answering this worker. After a failover behind one address, only
// the traffic tells that.
func (w *worker) isAway(node string) bool { return w.isDown(node) || w.isCut(w.name, node) }

func (w *worker) isSlow(node string) bool {
	return slices.ContainsFunc(w.active, func(f *facts.Fault) bool {
		return f.Does(history.SlowsNode, history.DelaysMessages) && (slices.Contains(f.Targets, node) || slices.Contains(f.Targets, w.name+">"+node))
	})
}

func (w *worker) hasExited() bool {
	return slices.ContainsFunc(w.r.Exits, func(e *history.Event) bool { return e.Host == w.name && e.T < w.To && w.r.Killer(e) == nil })
}

// link is empty if the worker had no connection to the server.
func (w *worker) link(node string) history.LinkTraffic {
	if i := slices.IndexFunc(w.links, func(l history.LinkTraffic) bool { return l.Node == node }); i >= 0 {
		return w.links[i]
	}
	return history.LinkTraffic{}
}

// lately is the start of the second half of the time in which the servers could serve the worker.
func (w *worker) lately() time.Duration { return (w.served + w.To) / 2 }

// wasAnswered reports whether a server that could grant the lock has lately answered a request of the worker.
func (w *worker) wasAnswered() bool {
	return slices.ContainsFunc(w.usable, func(node string) bool { return w.link(node).Replies.Last > w.lately() })
}

// pending returns the call that had not returned at the end, or nil.
func (w *worker) pending() *facts.Op {
	if n := len(w.calls); n > 0 && !w.hasReturned(w.calls[n-1]) {
		return w.calls[n-1]
	}
	return nil
}

func (w *worker) hasReturned(o *facts.Op) bool {
	return o.Ret != nil && o.Ret.T < w.To && o.Ret.Code != history.CodeNoAnswer
}

// hung returns the pending call if it was too long for a healthy connection, or nil.
func (w *worker) hung() *facts.Op {
	if o := w.pending(); o != nil && w.To-o.Call.T >= tolerance.LongWait {
		return o
	}
	return nil
}

// returned has the calls that ended after a time.
func (w *worker) returned(after time.Duration) []*facts.Op {
	return slices.DeleteFunc(slices.Clone(w.calls), func(o *facts.Op) bool { return !w.hasReturned(o) || o.Ret.T <= after })
}

// failed has those of them that ended with an error.
func (w *worker) failed(after time.Duration) []*facts.Op {
	return slices.DeleteFunc(w.returned(after), func(o *facts.Op) bool { return !isError(o) })
}

func isError(o *facts.Op) bool { return o.Result() == history.Failed || o.Result() == history.Unknown }

// quoted returns the error of a call in one line.
func quoted(ret *history.Event) string {
	const longestError = 160
	return clean.Line(ret.Text, longestError)
}

// withCalls adds what the calls of the worker did after a time.
func (w *worker) withCalls(d Diagnosis, after time.Duration) *Diagnosis {
	if failed := w.failed(after); len(failed) > 0 {
		d.Failed, d.Error = len(failed), quoted(failed[len(failed)-1].Ret)
	}
	if o := w.hung(); o != nil {
		d.Hung = string(o.Call.Do)
		if d.For == 0 {
			d.For = w.To - o.Call.T
		}
	}
	return &d
}
