package election

import (
	"slices"
	"strings"
	"time"

	"lockchaos/internal/history"
)

// Candidate is a host that has started its campaign. Each event is nil until it happens.
type Candidate struct {
	Name                        string
	Joined                      *history.Event
	Elected                     *history.Event // nil again when it no longer says that it leads
	Stopping, Stopped, Ended    *history.Event
	Dead, Disturbed, AwaitsLong bool
	abdicated                   *history.Event // nil again when it leads
	faults                      []string       // the IDs of those that hold up its messages now
}

// Runs reports whether the candidate's program wants it to lead.
func (c *Candidate) Runs() bool { return c.Joined != nil && c.Stopping == nil && !c.Dead }

// Leads is false from the call of stop on, because the program knows that it has made this call.
func (c *Candidate) Leads() bool { return c.Runs() && c.Elected != nil }

// Hindered reports whether a fault holds up its messages now.
func (c *Candidate) Hindered() bool { return len(c.faults) > 0 }

// Span is a time with two leaders, or with none.
type Span struct {
	From    *history.Event
	Lasted  time.Duration
	Endless bool
	// OutlastedFault is set if a fault has ended within it. A longer fault may make it longer.
	OutlastedFault bool
}

// State is an election up to some event.
type State struct {
	Round    time.Duration
	Breaches []Breach
	// LongestOverlap and LongestVacancy have no From if there was no such time.
	LongestOverlap, LongestVacancy Span
	// CalmSince is the last start or end of a fault, or 0.
	CalmSince time.Duration

	broken           bool // anything may follow from the last breach
	candidates       []*Candidate
	overlap, vacancy Span     // the open ones
	intrusions       []Breach // they count if they do harm
	read             int
}

// Read follows a whole history.
func Read(h *history.History) *State {
	s := new(State)
	s.CatchUp(h)
	return s
}

// CatchUp reads the events that are new since the last call.
func (s *State) CatchUp(h *history.History) {
	for ; s.read < len(h.Events) && !s.IsOver(); s.read++ {
		e := &h.Events[s.read]
		s.checkBounds(e)
		s.apply(e)
		canLead := func(c *Candidate) bool { return c.Runs() && !c.Hindered() }
		leaders := len(s.Leaders())
		s.overlap.follow(e, leaders > 1, &s.LongestOverlap)
		s.vacancy.follow(e, leaders == 0 && slices.ContainsFunc(s.candidates, canLead), &s.LongestVacancy)
	}
}

// IsOver reports whether later events tell nothing more. After a breach, only an open overlap is still measured.
func (s *State) IsOver() bool { return s.broken && (s.overlap.From == nil || s.overlap.Endless) }

func (open *Span) follow(e *history.Event, holds bool, longest *Span) {
	if open.From != nil {
		open.Lasted = e.T - open.From.T
	}
	if open.Lasted > longest.Lasted {
		*longest = *open
	}
	switch {
	case !holds:
		*open = Span{}
	case open.From == nil:
		*open = Span{From: e}
	}
}

// Candidate returns the state of a host, also before its campaign.
func (s *State) Candidate(name string) *Candidate {
	i := slices.IndexFunc(s.candidates, func(c *Candidate) bool { return c.Name == name })
	if i >= 0 {
		return s.candidates[i]
	}
	c := &Candidate{Name: name}
	s.candidates = append(s.candidates, c)
	return c
}

// All returns the candidates that match.
func (s *State) All(match func(*Candidate) bool) (all []*Candidate) {
	for _, c := range s.candidates {
		if match(c) {
			all = append(all, c)
		}
	}
	return all
}

// Leaders returns the leaders in the order of their election.
func (s *State) Leaders() []*Candidate {
	all := s.All((*Candidate).Leads)
	slices.SortFunc(all, func(a, b *Candidate) int { return int(a.Elected.Seq - b.Elected.Seq) })
	return all
}

func (s *State) apply(e *history.Event) {
	switch {
	case e.Kind == history.Fault && e.Fault != nil:
		s.applyFault(e)
	case e.Kind == history.Exit:
		c := s.Candidate(e.Host)
		c.Dead, c.faults = true, nil
		if e.Text != "" {
			s.add(Breach{Kind: Crash, Host: *c, From: e, To: e})
		}
	case e.Kind == history.Note && e.Code == Begins:
		s.Round = time.Duration(e.Value)
	case e.Kind == history.Note && e.Host != "":
		s.applyNote(s.Candidate(e.Host), e)
	}
}

func (s *State) applyFault(e *history.Event) {
	s.CalmSince = e.T
	for _, target := range e.Fault.Targets {
		host, _, isLink := strings.Cut(target, ">")
		if !isLink {
			continue
		}
		switch c := s.Candidate(host); e.Fault.Step {
		case history.FaultStart:
			c.faults = append(c.faults, e.Fault.ID)
		case history.FaultHealed:
			c.faults = slices.DeleteFunc(c.faults, func(id string) bool { return id == e.Fault.ID })
			c.AwaitsLong = false
			s.vacancy.OutlastedFault = s.vacancy.Lasted >= s.Round/2
		}
	}
}

func (s *State) applyNote(c *Candidate, e *history.Event) {
	switch e.Code {
	case Campaigns:
		c.Joined = e
	case Leads:
		c.Elected, c.abdicated = e, nil
	case Abdicates:
		c.abdicated = e
	case Follows:
		if c.Leads() && !c.Disturbed {
			s.blameIntruder(c, e)
		}
		c.Elected = nil
	case Stops:
		c.Stopping = e
	case Stopped:
		c.Stopped = e
	case StopFails:
		if s.CalmSince == 0 && !s.has(FailingStop) {
			s.add(Breach{Kind: FailingStop, Host: *c, From: e, To: e})
		}
	case Ended:
		c.Ended = e
	case Disturbed:
		c.Disturbed = true
	case Awaits:
		c.AwaitsLong = true
	case Intrudes:
		s.noteIntrusion(c, e)
	}
}
