package election

import (
	"slices"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// Kind names a broken rule.
type Kind int

// The kinds. Each comment says who Breach.Host is.
const (
	EndlessOverlap  Kind = iota // it leads beside Other until the bound
	NeedlessOverlap             // it was elected beside Other, although no fault has touched either
	Trespass                    // its command has changed the lease of the leader Other
	NoLeader                    // it campaigns until the bound, but nobody leads
	StoppedLeader               // it has stopped, and leads until the bound
	HangingStop                 // its stop has not returned until the bound
	FailingStop                 // its stop has failed before any fault
	Crash                       // its process has ended
	Abdication                  // it has stepped down without a fault, while its lease was valid
)

// Breach is a broken rule. It has the candidates as they were then.
type Breach struct {
	Kind        Kind
	Host, Other Candidate
	From, To    *history.Event
	// Harm is nil, or what a Trespass has led to: Other steps down, or leads beside another.
	Harm *history.Event
}

// Limit is a state that becomes a breach if it lasts until Due.
type Limit struct {
	Breach
	Due time.Duration
}

// Limits returns the states that must end. It is empty while all is well.
func (s *State) Limits() (all []Limit) {
	if s.overlap.From != nil && !s.overlap.Endless {
		all = append(all, s.limitOfOverlap())
	}
	if s.broken || s.All((*Candidate).Hindered) != nil {
		return all
	}
	limit := func(kind Kind, c *Candidate, from *history.Event) {
		all = append(all, Limit{Breach{Kind: kind, Host: *c, From: from}, max(from.T, s.CalmSince) + Bound(s.Round)})
	}
	for _, c := range s.candidates {
		switch {
		case c.Runs() && c.abdicated != nil: // a client may clear its role for the moment of a renewal
			all = append(all, Limit{Breach{Kind: Abdication, Host: *c, From: c.abdicated}, c.abdicated.T + tolerance.Instant})
		case c.Dead || c.Stopping == nil || s.has(StoppedLeader):
		case c.Stopped == nil:
			limit(HangingStop, c, c.Stopping)
		case c.Elected != nil:
			limit(StoppedLeader, c, later(c.Stopped, c.Elected))
		}
	}
	if s.vacancy.From != nil {
		limit(NoLeader, s.All((*Candidate).Runs)[0], s.vacancy.From)
	}
	return all
}

func later(a, b *history.Event) *history.Event {
	if a.Seq > b.Seq {
		return a
	}
	return b
}

func (s *State) limitOfOverlap() Limit {
	leaders := s.Leaders()
	sound := slices.DeleteFunc(slices.Clone(leaders), func(c *Candidate) bool { return c.Disturbed })
	if len(sound) > 1 && !s.broken {
		return Limit{Breach{Kind: NeedlessOverlap, Host: *sound[1], Other: *sound[0], From: sound[1].Elected}, sound[1].Elected.T + tolerance.Instant}
	}
	stale, rightful := leaders[0], leaders[1]
	if !stale.Hindered() && (rightful.Hindered() || !stale.Disturbed) {
		stale, rightful = rightful, stale
	}
	from := leaders[1].Elected
	return Limit{Breach{Kind: EndlessOverlap, Host: *stale, Other: *rightful, From: from}, from.T + Bound(s.Round)}
}

func (s *State) has(kind Kind) bool {
	return slices.ContainsFunc(s.Breaches, func(b Breach) bool { return b.Kind == kind })
}

// checkBounds turns a limit into a breach where the search has noted that it has passed.
func (s *State) checkBounds(e *history.Event) {
	if e.Code != Overdue {
		return
	}
	limits := s.Limits()
	i := slices.IndexFunc(limits, func(l Limit) bool { return l.Due <= e.T })
	if i < 0 {
		return
	}
	b := limits[i].Breach
	b.To = e
	s.overlap.Endless = s.overlap.Endless || b.Kind == EndlessOverlap
	s.vacancy.Endless = b.Kind == NoLeader
	followsTrespass := b.Kind == NeedlessOverlap && s.blameIntruder(&b.Other, b.From) || b.Kind == EndlessOverlap && s.addHarm(&b.Other, e)
	if followsTrespass {
		s.broken = true
		return
	}
	s.add(b)
}

func (s *State) add(b Breach) {
	if s.broken {
		return
	}
	s.Breaches = append(s.Breaches, b)
	mayRecover := b.Kind == Trespass || b.Kind == StoppedLeader || b.Kind == FailingStop || b.Kind == EndlessOverlap && b.Host.Hindered()
	s.broken = !mayRecover
}

// noteIntrusion counts a change of the key at once. Any other write may be harmless, such as that of a log.
func (s *State) noteIntrusion(intruder *Candidate, e *history.Event) {
	for _, victim := range s.Leaders() {
		b := Breach{Kind: Trespass, Host: *intruder, Other: *victim, From: e, To: e}
		switch {
		case victim == intruder || victim.Disturbed || s.has(Trespass):
		case e.Text != "":
			s.add(b)
		default:
			s.intrusions = append(s.intrusions, b)
		}
	}
}

// blameIntruder reports whether a recent write of another candidate explains the harm to a leader.
func (s *State) blameIntruder(victim *Candidate, harm *history.Event) bool {
	i := slices.IndexFunc(s.intrusions, func(b Breach) bool { return b.Other.Elected == victim.Elected && harm.T-b.From.T <= s.Round })
	if i >= 0 && !s.has(Trespass) {
		s.add(s.intrusions[i])
	}
	return s.addHarm(victim, harm)
}

func (s *State) addHarm(victim *Candidate, harm *history.Event) bool {
	i := slices.IndexFunc(s.Breaches, func(b Breach) bool { return b.Kind == Trespass && b.Other.Name == victim.Name })
	if i >= 0 && !s.broken {
		s.Breaches[i].Harm = harm
	}
	return i >= 0
}
