package stepping

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Skewed is a Stage on which each host can have its own wall clock.
type Skewed interface {
	// Skew sets the wall clock of a host, so that it is ahead of the servers by an offset.
	Skew(host int, ahead time.Duration) error
}

// MostSkew is the skew of a deviation without Deviation.By, in TTLs.
const MostSkew = 2

// begins is the point of a host before its first call.
const begins = "begins"

// Skews reports whether a kind of deviation makes the wall clock of a host wrong.
func (k Kind) Skews() bool { return k == ClockAhead || k == ClockBehind }

// Skews reports whether the wall clock of a host is wrong in a schedule.
func (s Schedule) Skews() bool {
	return slices.ContainsFunc(s.Deviations, func(d Deviation) bool { return d.Kind.Skews() })
}

// Skew returns by how much a deviation makes a clock wrong.
func (d Deviation) Skew(ttl time.Duration) time.Duration { return cmp.Or(d.By, MostSkew*ttl) }

// offerSkew lists a wrong clock as the only deviation of a schedule.
func (p *play) offerSkew(offer offer) {
	if _, possible := p.stage.(Skewed); possible && len(p.route.Deviations) == 0 {
		offer(ClockAhead, 0)
		offer(ClockBehind, 0)
	}
}

// skewAtStart is the point at which a host has a wrong clock from its first call on.
func (p *play) skewAtStart() {
	for _, h := range p.hosts {
		if h.mayDeviate() {
			if d := p.choose(h, begins, p.offerSkew); d.Kind.Skews() {
				p.skew(h, d)
			}
		}
	}
}

// skew makes the wall clock of a host jump. It stays wrong until the schedule ends.
func (p *play) skew(h *actor, d Deviation) {
	stage, possible := p.stage.(Skewed)
	if !possible {
		p.Doubt = "only the virtual clock can give a worker a wrong wall clock"
		return
	}
	by := d.Skew(p.subject.TTL)
	words := fmt.Sprintf("from now on, the wall clock of %s is %s ahead", h.name, by)
	if d.Kind == ClockBehind {
		words = fmt.Sprintf("from now on, the wall clock of %s is %s behind", h.name, by)
		by = -by
	}
	p.err = cmp.Or(p.err, stage.Skew(h.client, by))
	h.skewed = true
	p.log.heal(p.log.fault(d.Kind, nil, []string{h.name}, words))
}

// setClocksRight prepares the hosts for the next schedule.
func (p *play) setClocksRight() {
	for _, h := range p.hosts {
		if h.skewed {
			p.err = cmp.Or(p.err, p.stage.(Skewed).Skew(h.client, 0))
		}
	}
}
