package stepping

import (
	"slices"

	"lockchaos/checker/election"
	"lockchaos/internal/history"
)

// awaitsNews reports whether a holder works on in place of its release, because it has lost its session and its library
// has promised to tell it. The wait is long, so one situation stands for all.
func (p *play) awaitsNews(h *actor) bool {
	mustLearn := h.grant != 0 && h.grant == h.sessionless && h.watchesItself && !h.lost && !p.can.SilentLoss
	isTested := p.route.Situation == Contention && p.route.Depth() == 1 && h.index == 0
	if !mustLearn || !isTested || h.program[h.at].do != history.Release {
		return false
	}
	rival := slices.IndexFunc(p.History.Events, func(e history.Event) bool {
		return e.Kind == history.Return && e.Do == history.Acquire && e.Result == history.OK && e.Op > h.grant
	})
	if rival < 0 {
		return p.elapsed() < p.route.lastHit().At+p.subject.TTL
	}
	return p.elapsed() < p.History.Events[rival].T+election.Bound(p.subject.TTL)
}
