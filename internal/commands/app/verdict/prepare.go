package verdict

import (
	"slices"
)

// prepared returns a case in the form in which its rounds are compared. The record stays as it is.
func (c *Case) prepared() *Case {
	p := *c
	p.Serial, p.Attempts, p.Interruptions = nil, nil, nil
	for _, r := range c.Serial {
		p.Serial = append(p.Serial, r.prepared(Step{}))
	}
	for _, a := range c.Attempts {
		p.Attempts = append(p.Attempts, a.prepared())
	}
	for _, a := range c.Interruptions {
		p.Interruptions = append(p.Interruptions, a.prepared())
	}
	return &p
}

func (a *Attempt) prepared() *Attempt {
	p := &Attempt{At: a.At, Fault: a.Fault}
	for _, r := range a.Rounds {
		p.Rounds = append(p.Rounds, r.prepared(a.At))
	}
	return p
}

// prepared excuses generated ids and repeated requests, and gives each write to the copy that sent it.
func (r *Round) prepared(at Step) *Round {
	if r.ready != nil {
		return r.ready
	}
	p := *r
	p.at = at
	p.Start = r.Start.Since(r.Start)
	if r.Between.State != nil {
		p.Between.State = r.Between.Since(r.Start)
		addRequests(p.Between.State, r.Between.Requests)
	}
	p.End.State = r.End.Since(r.Start)
	p.repeats = addRequests(p.End.State, r.End.Requests)
	for range r.Repeats {
		p.repeats = append(p.repeats, repeat{name: "request"})
	}
	bothRun := r.Second != Finished || at.Is(Grant)
	p.Writes = slices.Clone(r.Writes)
	if r.Crossed {
		p.uncross()
	}
	for i, w := range p.Writes {
		switch {
		case r.Crossed:
		case w.Sender == SecondCopy:
			p.Writes[i].Phase = Second
		case w.Sender == UnknownCopy && w.Phase == Resumed && bothRun:
			p.Writes[i].Phase = either
		}
	}
	r.ready = &p
	return r.ready
}
