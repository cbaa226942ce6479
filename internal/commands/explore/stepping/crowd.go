package stepping

import (
	"slices"

	"lockchaos/internal/history"
	"lockchaos/internal/text/lists"
)

// crowd is the last part of a schedule for a semaphore: all hosts ask for a permit at once. While they take
// turns, a permit that was lost or returned twice does no harm.
type crowd struct {
	open      bool // all hosts have come to it
	starved   bool // a host was refused although a permit should be free
	keepUntil int  // the tick until which the holders then keep theirs
}

// starveTicks lets the lease of a forgotten permit end, and the refusals after it last for more than a TTL.
const starveTicks = 5

// gathered reports whether the hosts may begin to ask.
func (p *play) gathered() bool {
	p.crowd.open = p.crowd.open || !slices.ContainsFunc(p.hosts, func(h *actor) bool { return !h.finished() && !h.program[h.at].joinsCrowd() })
	return p.crowd.open
}

func (a act) joinsCrowd() bool { return a.crowded && a.last }

// answerInCrowd handles the result of an acquire. If a host is refused although a permit should be free,
// the holders keep their permits for starveTicks, or until a host gets one.
func (p *play) answerInCrowd(granted bool) {
	holders := lists.Count(p.hosts, func(h *actor) bool { return h.grant != 0 && !h.dead && !h.lost })
	switch {
	case granted:
		p.crowd.keepUntil = 0
	case holders > 0 && holders < p.can.Permits && !p.crowd.starved:
		p.crowd.starved, p.crowd.keepUntil = true, p.tick.count+starveTicks
	}
}

// keepsPermit reports whether a holder must delay its release. Otherwise the refused host would get
// this permit, and the search would miss that another permit is lost.
func (p *play) keepsPermit(h *actor) bool {
	a := h.program[h.at]
	return a.crowded && !a.joinsCrowd() && !h.lost && p.tick.count < p.crowd.keepUntil
}

// renewInCrowd lets a holder that cannot extend its lease take a new permit, before a rival has its turn.
func (p *play) renewInCrowd(h *actor) {
	if h.program[h.at+1].crowded && p.tick.count < p.crowd.keepUntil {
		h.program = slices.Insert(h.program, h.at+1, act{do: history.Release, brief: true}, acquire)
	}
}
