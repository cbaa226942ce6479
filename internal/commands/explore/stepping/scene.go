package stepping

import (
	"fmt"
	"slices"
)

// Scene is what a fault would meet at a point. It names no host and no test program, so like moments have equal words.
type Scene struct {
	Point Point  `json:"point"`
	Call  string `json:"call"`
	State string `json:"state"` // of the lock, as the hosts see it
}

// noteScene describes a point of a schedule without deviations.
func (p *play) noteScene(at Point) {
	if len(p.route.Deviations) > 0 || at.At == starts {
		return
	}
	h := p.hosts[at.Host]
	call := h.program[at.Act]
	call.hit, call.renewals, call.only = false, false, ""
	scene := Scene{Point: at, Call: call.String()}
	if at.Try == background {
		scene.Call = string(Renewal)
	}
	var others []string
	for _, o := range p.hosts {
		if o != h && o.role() != "" {
			others = append(others, o.role())
		}
	}
	slices.Sort(others)
	scene.State = fmt.Sprint(h.role(), slices.Compact(others))
	p.Scenes = append(p.Scenes, scene)
}

// role is "" for a host that has nothing to do with the lock now.
func (h *actor) role() string {
	switch {
	case h.dead:
		return "dead"
	case h.entered > 0:
		return "entered"
	case h.grant != 0 && h.program[h.gotAt].read:
		return "reads"
	case h.grant != 0:
		return "holds"
	case h.op != nil && h.slept:
		return "waits"
	}
	return ""
}
