package stepping

import (
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/history"
)

// journal writes the history of a schedule.
type journal struct {
	*history.Recorder // nil while the hosts start
	history           *history.History
	name              string // of the lock, for the hosts
	first             *actor // the only host that can have a second thread
	began             time.Time
	faults            int
	effects           []caused
}

func (j *journal) begun() bool { return j.Recorder != nil }

// caused is a range of events that one command has caused at a node.
type caused struct {
	after, upTo, sent int64
	host              *actor
	again             *actor // the thread whose second release sent the command, or nil
	server            string
}

// fault records the start of a deviation. It needs no further proof, because no message moves without us.
// If h is not nil, the fault hits its operation.
func (j *journal) fault(kind Kind, h *actor, targets []string, words string, effects ...string) *history.FaultStep {
	j.faults++
	if kind != Overrun {
		targets = j.first.withPeers(targets)
	}
	f := &history.FaultStep{ID: "f" + strconv.Itoa(j.faults), Name: string(kind), Targets: targets}
	if h != nil && kind != Restart {
		f.Op = h.opID()
	}
	start, proved := *f, *f
	start.Step, start.Effects = history.FaultStart, effects
	proved.Step, proved.Proof = history.FaultProved, words
	j.Add(history.Event{Kind: history.Fault, Fault: &start})
	j.Add(history.Event{Kind: history.Fault, Fault: &proved})
	return f
}

func (j *journal) heal(faults ...*history.FaultStep) {
	for _, f := range faults {
		for _, name := range []string{history.FaultHeal, history.FaultHealed} {
			step := *f
			step.Step = name
			j.Add(history.Event{Kind: history.Fault, Fault: &step})
		}
	}
}

func (j *journal) healHits(h *actor) {
	j.heal(h.hit...)
	h.hit = nil
}

// attribute names the host of each change. Only one command runs at a time, so nothing is guessed.
func (j *journal) attribute() {
	for i := range j.history.Events {
		if e := &j.history.Events[i]; e.Kind == history.Note && e.Code == history.CodeOtherKey {
			e.Text = strings.ReplaceAll(e.Text, j.name, LockName)
		}
	}
	for _, e := range j.effects {
		for i := e.after; i < e.upTo; i++ {
			x := &j.history.Events[i]
			if x.Kind != history.Record || x.Node != e.server {
				continue
			}
			if how := x.Change.How; how == history.ChangeSet || how == history.ChangeExtend || how == history.ChangeDelete {
				e.host.claim(x, e)
			}
		}
	}
}

// claim names the client of a host as the cause of a change. Of two threads, it names one only if that has
// removed a lock in a second release: a thread that holds nothing has no other reason to do so.
func (h *actor) claim(x *history.Event, e caused) {
	x.Host, x.Change.Sent, x.Change.After = h.name, e.sent, 0
	switch {
	case h.peer == nil:
	case e.again != nil && x.Change.How == history.ChangeDelete:
		x.Host = e.again.name
	default:
		x.Host, x.Change.Sent, x.Change.Maybe = "", 0, []string{h.name, h.peer.name}
	}
}
