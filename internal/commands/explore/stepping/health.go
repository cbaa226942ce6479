package stepping

import (
	"fmt"
	"slices"

	"lockchaos/internal/client/host"
	"lockchaos/internal/history"
)

// checkHealth looks at the first schedule of a search, in which nothing is in the way of the hosts. A
// search says nothing about an operation that does not work there.
func (p *play) checkHealth() {
	if p.steps == 0 {
		p.Doubt = "the adapter sent no command for the lock: " + p.whySilent()
	}
	if p.route.Situation != Contention || len(p.route.Deviations) > 0 {
		return
	}
	if p.steps == 0 {
		p.blameHost(p.Doubt)
		return
	}
	granted, recorded := false, false
	for _, e := range p.History.Events {
		granted = granted || e.Do == history.Acquire && e.Result == history.OK
		recorded = recorded || e.Change != nil && e.Change.How == history.ChangeSet
		if e.Code == host.CodeAmbiguous {
			p.blameHost(e.Text)
		}
		if extendFailed(&e) {
			p.Untested = fmt.Sprintf("the extend of %s failed without any fault, so renewals are not tested: %s", e.Host, e.Text)
		}
	}
	if text := p.firstError(); !granted && text != "" {
		p.blameHost("its acquire fails without any fault: " + text)
	}
	p.checkRefusals()
	p.Unseen = Observed(p.can) && granted && !recorded
}

func extendFailed(e *history.Event) bool {
	return e.Kind == history.Return && e.Do == history.Extend && e.Result != history.OK && e.Code != history.CodeUnsupported
}

// blameHost ends the search, unless the machine may be the reason.
func (p *play) blameHost(why string) {
	if !p.Busy && p.err == nil {
		p.err = fmt.Errorf("%w: %s", ErrHost, why)
	}
}

func (p *play) whySilent() string {
	why := "its acquire did not return"
	for _, e := range p.History.Events {
		switch {
		case e.Kind == history.Exit && e.Text != "":
			return e.Text
		case e.Kind == history.Return && e.Text != "" && e.Result != history.Refused:
			return fmt.Sprintf("its %s failed: %s", e.Do, e.Text)
		case e.Kind == history.Return:
			why = "connect to the addresses in init"
		}
	}
	return why
}

// firstError returns the error of the first acquire, or "" if it had none. A refusal is no error.
func (p *play) firstError() string {
	i := slices.IndexFunc(p.History.Events, func(e history.Event) bool { return e.Kind == history.Return && e.Do == history.Acquire })
	if i < 0 || p.History.Events[i].Result == history.Refused {
		return ""
	}
	return p.History.Events[i].Text
}

// mayStayOffline reports whether a client has lost a connection, and has not used the server for its last acquire.
// Some locks grant without a server, so their success does not show that they have connected again.
func (p *play) mayStayOffline(h *actor) bool {
	if !h.wasReset || h.dead || p.ballot != nil {
		return false
	}
	var acquire int64
	for _, e := range p.History.Events {
		if e.Kind == history.Call && e.Do == history.Acquire && e.Host == h.name {
			acquire = e.Seq
		}
	}
	return !slices.ContainsFunc(p.Steps, func(s *Step) bool { return s.Client == h.client && s.Ran && s.Sent >= acquire })
}
