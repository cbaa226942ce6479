package diagnosis

import (
	"slices"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/redact"
)

// This file has a rule for each cause that lies in the servers or in the client. A rule returns nil without its evidence.

// refusals are the errors of a master that takes no writes from anybody.
var refusals = []string{"CLUSTERDOWN", "NOREPLICAS", "LOADING", "MASTERDOWN", "OOM", "MISCONF"}

func (w *worker) noServer() *Diagnosis {
	if len(w.granting) == 0 && w.r.History.Header.Members == 0 { // we never saw the lock
		return nil
	}
	d := &Diagnosis{Cause: NoServer, For: w.To - w.From}
	if len(w.usable) < w.needed && !w.hasOtherMaster() {
		d.Servers = lists.Where(w.granting, w.isAway)
		return d
	}
	if w.promoted > w.From && w.To-w.promoted < min(tolerance.FairChance, w.promoted-w.From) {
		d.For, d.Master = w.promoted-w.From, w.master()
		return d
	}
	if w.needed > 1 || len(w.usable) != 1 {
		return nil
	}
	for _, class := range refusals {
		if l := w.link(w.usable[0]); l.Errors[class].Last > w.lately() && l.Replies.Last-l.Errors[class].Last < tolerance.LongWait {
			d.Servers, d.Refusal = w.usable, class
			return d
		}
	}
	return nil
}

// hasOtherMaster reports whether a server within reach has lately run the command of a worker, although nobody has announced it.
func (w *worker) hasOtherMaster() bool {
	return w.needed == 1 && w.r.FailsOver() && slices.ContainsFunc(w.r.Tenures, func(t *facts.Tenure) bool {
		return w.lately() < t.Set.T && t.Set.T < w.To && !facts.ByNobody(t.Set) && !w.isAway(t.Node)
	})
}

// readOnly returns the link on which the worker has lately got READONLY, or nil.
func (w *worker) readOnly() *history.LinkTraffic {
	if i := slices.IndexFunc(w.links, func(l history.LinkTraffic) bool { return l.Errors[history.ReadOnly].Last > w.lately() }); i >= 0 {
		return &w.links[i]
	}
	return nil
}

// disagreement needs no traffic, because a client passes the error of a replica on.
func (w *worker) disagreement() *Diagnosis {
	d := w.withCalls(Diagnosis{Cause: Disagreement, Servers: w.disputed()}, w.lately())
	if d.Servers == nil || w.readOnly() == nil && !strings.Contains(strings.ToUpper(d.Error), history.ReadOnly) {
		return nil
	}
	return d
}

// endedSession matches the errors of etcd and ZooKeeper for a session that no longer exists, in the words of their clients.
var endedSession = lazy.Compile(`(?i)lease not found|LeaseInvalid|lease (is |has )?(expired|invalid)|session ?(is |has |has been )?expired`)

// expiredSession allows refusals between the errors, because a server may look at the session only if the lock is free.
func (w *worker) expiredSession() *Diagnosis {
	var errors []*facts.Op // since its last grant
	for _, o := range w.returned(w.From) {
		switch {
		case o.Call.Do != history.Acquire:
		case o.Result() == history.OK:
			errors = nil
		case endedSession.MatchString(redact.Unmarked(o.Ret.Text)):
			errors = append(errors, o)
		}
	}
	if len(errors) == 0 || w.hung() != nil {
		return nil
	}
	first, last := errors[0].Ret, errors[len(errors)-1].Ret
	if last.T-first.T < tolerance.LongWait || last.T < w.lately() { // any client learns of the end by an error
		return nil
	}
	return &Diagnosis{Cause: ExpiredSession, For: w.To - first.T, Failed: len(errors), Error: quoted(last)}
}

// closedConnection is for a client that fails each call by itself, and does not dial a server that would answer.
func (w *worker) closedConnection() *Diagnosis {
	hasConnection := func(l history.LinkTraffic) bool { return l.Open > 0 || l.Opened.Last > w.lately() }
	failed := w.failed(w.lately())
	mayBeDialing := slices.ContainsFunc(w.active, func(f *facts.Fault) bool { return !f.MovesAddress() })
	if w.Traffic == nil || !w.IsFinal || mayBeDialing || w.To-w.served < tolerance.LongestRedial || slices.ContainsFunc(w.links, hasConnection) {
		return nil
	}
	if len(failed) < 2 || len(failed) < len(w.returned(w.lately())) {
		return nil
	}
	return w.withCalls(Diagnosis{Cause: ExpiredSession, Closed: true, For: w.To - w.served}, w.served)
}

func (w *worker) demotedPrimary() *Diagnosis {
	l := w.readOnly()
	if l == nil || l.AfterReadOnly.Last <= w.lately() {
		return nil
	}
	d := &Diagnosis{Cause: DemotedPrimary, Master: w.master(), Failed: l.Errors[history.ReadOnly].N}
	switch {
	case w.r.History.Header.Unseen: // one link stands for all servers behind the address
	case d.Master == "" || d.Master == l.Node:
		return nil
	default:
		d.Servers = []string{l.Node}
	}
	return d
}

// waitedForAll tells a wait from a loop of retries by the number of requests that the live servers got meanwhile.
func (w *worker) waitedForAll() *Diagnosis {
	d := &Diagnosis{Cause: WaitedForAll, Servers: lists.Where(w.granting, w.isAway)}
	if w.needed == 1 || len(d.Servers) == 0 {
		return nil
	}
	var inCalls, lastSlow time.Duration
	for _, o := range w.calls {
		call := facts.Period{From: o.Call.T, To: w.r.ReturnTime(o)}.Within(w.Period)
		if inCalls += call.Length(); call.Length() >= tolerance.Prompt {
			d.For, lastSlow = max(d.For, call.Length()), call.From
		}
	}
	requests := 1
	for _, node := range w.usable {
		if l := w.link(node); l.Replies.Last > lastSlow && l.Replies.N >= l.Requests.N-1 {
			d.Answered, requests = d.Answered+1, max(requests, l.Requests.N)
		}
	}
	if d.For == 0 || d.Answered < w.needed || inCalls/time.Duration(requests) < tolerance.Prompt/2 {
		return nil
	}
	return d
}

// needsAll wants an error while the lock was free, because some clients also report a taken lock as an error.
func (w *worker) needsAll() *Diagnosis {
	away, failed := lists.Where(w.granting, w.isAway), w.failed(w.lately())
	hasErrors := func(l history.LinkTraffic) bool {
		return slices.ContainsFunc(refusals, func(class string) bool { return l.Errors[class].N > 0 }) || l.Errors[history.ReadOnly].N > 0
	}
	if w.needed == 1 || away == nil || w.r.ByClaims() || len(failed) < 2 || len(failed) < len(w.returned(w.lately())) || slices.ContainsFunc(w.links, hasErrors) {
		return nil
	}
	failedOnFreeLock := func(o *facts.Op) bool {
		isInTheWay := func(t *facts.Tenure) bool {
			return slices.Contains(w.usable, t.Node) && t.Set.T < o.Call.T && t.LeaseEnd() > o.Call.T && (t.End == nil || t.End.T > o.Call.T)
		}
		isPrompt := o.Call.T > w.served && w.hasReturned(o) && o.Took() < tolerance.Prompt
		return isPrompt && o.HasError() && o.Ret.Code != history.CodeTooLate && !slices.ContainsFunc(w.r.Tenures, isInTheWay)
	}
	isRecent := func(g *facts.Grant) bool { return w.lately() < g.Got() && g.Got() < w.To }
	if slices.ContainsFunc(w.r.Grants, isRecent) || !slices.ContainsFunc(w.r.FirstLock().Acquires, failedOnFreeLock) {
		return nil
	}
	return w.withCalls(Diagnosis{Cause: NeedsAll, Servers: away, For: w.To - w.served}, w.served)
}

// slowServer needs holders that have spent much of the outage between their majority and the return of their acquire.
func (w *worker) slowServer() *Diagnosis {
	d := &Diagnosis{Cause: SlowServer, Servers: lists.Where(w.granting, w.isSlow)}
	if d.Servers == nil || len(w.usable) < len(w.granting) || len(w.usable)-len(d.Servers) < w.needed || len(w.failed(w.lately())) > 0 {
		return nil
	}
	var waited time.Duration
	for _, g := range w.r.Grants {
		if g.Won > 0 {
			wait := facts.Period{From: w.r.TimeOf(g.Won), To: g.Got()}.Within(w.Period).Length()
			waited, d.For = waited+wait, max(d.For, wait)
		}
	}
	if waited < w.Length()/4 {
		return nil
	}
	return d
}

// staleTopology leaves a client that has only waited on one connection to deadConnection. It never had an error to act on.
func (w *worker) staleTopology() *Diagnosis {
	master := w.master()
	if layout := w.layout(); layout != Sentinel && layout != Cluster || master == "" || len(w.usable) == 0 {
		return nil
	}
	wasTold := func(l history.LinkTraffic) bool { return l.Topology.Last > w.known }
	if slices.ContainsFunc(w.links, wasTold) || w.link(master).Requests.Last > w.promoted || w.To-w.known < tolerance.LongWait {
		return nil
	}
	hasEnded := slices.ContainsFunc(w.returned(w.known), func(o *facts.Op) bool { return o.Result() != history.OK })
	hasTried := func(l history.LinkTraffic) bool {
		return max(l.Opened.Last, l.Requests.Last) > w.promoted || l.Waiting > 0
	}
	if !hasEnded && len(w.active) == 0 && !slices.ContainsFunc(w.links, hasTried) { // no fault hides a dial, so the client has sent nothing at all
		return nil
	}
	if !hasEnded && (w.hung() == nil || w.deadLink() != nil) {
		return nil
	}
	d := Diagnosis{Cause: StaleTopology, Master: master, For: w.To - w.promoted}
	if l := w.deadLink(); l != nil {
		d.Servers = []string{l.Node}
	}
	return w.withCalls(d, w.promoted)
}

// blocking has the commands that a healthy server may answer late. So may a server that is no Redis.
var blocking = []string{"WAIT", "WAITAOF", "BLPOP", "BRPOP", "BRPOPLPUSH", "BLMOVE", "BLMPOP", "BZPOPMIN", "BZPOPMAX", "XREAD", "other"}

// deadLink returns a link on which the worker still waits for a reply that will not come, or nil. A client that has
// dialled a Sentinel after its wait for the master began has given up that wait, and waits for the Sentinel.
func (w *worker) deadLink() *history.LinkTraffic {
	dead := lists.Where(w.links, func(l history.LinkTraffic) bool {
		isUnseen := l.WaitingSince == 0
		if l.Waiting == 0 || !isUnseen && w.To-l.WaitingSince < tolerance.LongWait {
			return false
		}
		return isUnseen || w.isAway(l.Node) || !slices.Contains(w.granting, l.Node) || w.Traffic.Redis && !slices.Contains(blocking, l.Command)
	})
	if dead == nil {
		return nil
	}
	isLater := func(l history.LinkTraffic) bool {
		return w.isSentinel(l.Node) && w.isAway(l.Node) && dead[0].WaitingSince > 0 && l.Opened.Last > dead[0].WaitingSince && w.To-l.Opened.Last > tolerance.LongestRedial
	}
	return &dead[max(0, slices.IndexFunc(dead, isLater))]
}

func (w *worker) isSentinel(node string) bool {
	return w.layout() == Sentinel && !slices.Contains(w.Traffic.Servers, node)
}

// lostSentinel returns the only Sentinel to which the worker was connected, if a fault has taken it away, or "".
func (w *worker) lostSentinel() string {
	toSentinels := slices.DeleteFunc(slices.Clone(w.links), func(l history.LinkTraffic) bool { return slices.Contains(w.Traffic.Servers, l.Node) })
	if w.layout() != Sentinel || len(toSentinels) != 1 || !w.isAway(toSentinels[0].Node) {
		return ""
	}
	return toSentinels[0].Node
}

// deadConnection also covers a client whose calls time out, but which sends the next one on the same connection.
func (w *worker) deadConnection() *Diagnosis {
	l := w.deadLink()
	if l == nil || w.Traffic.Redis && w.needed == 1 && w.wasAnswered() { // the dead connection is a spare one
		return nil
	}
	d := Diagnosis{Cause: DeadConnection, Servers: []string{l.Node}, Master: w.master(), OnSentinel: w.isSentinel(l.Node)}
	if o := w.hung(); o != nil && len(w.failed(w.lately())) == 0 {
		d.Hung, d.For = string(o.Call.Do), w.To-o.Call.T
		d.LostSentinel = w.lostSentinel()
		return &d
	}
	isKept := l.Opened.Last < w.lately() && l.WaitingSince < w.lately()
	if !isKept || len(w.failed(w.lately())) == 0 || w.needed > 1 {
		return nil
	}
	d.For = w.To - max(w.From, l.WaitingSince)
	kept := w.withCalls(d, w.From)
	kept.Hung = ""
	return kept
}
