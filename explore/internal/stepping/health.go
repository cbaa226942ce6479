package stepping

import (
	"fmt"
	"slices"

	"lockchaos/history"
)

// checkHealth looks at the first schedule of a search, in which nothing is in the way of the hosts. A
// search says nothing about an operation that does not work there.
func (p *play) checkHealth() {
	first := p.route.Situation == Contention && len(p.route.Deviations) == 0
	if p.steps == 0 {
		p.Doubt = "the host sent no command for the lock: " + p.whySilent()
		if first && !p.Busy && p.err == nil {
			p.err = fmt.Errorf("%w: %s", ErrHost, p.Doubt)
		}
		return
	}
	granted := slices.ContainsFunc(p.History.Events, func(e history.Event) bool { return e.Do == history.Acquire && e.Result == history.OK })
	if text := p.firstError(); first && !granted && text != "" && !p.Busy && p.err == nil {
		p.err = fmt.Errorf("%w: its acquire fails without any fault: %s", ErrHost, text)
	}
	recorded := slices.ContainsFunc(p.History.Events, func(e history.Event) bool { return e.Change != nil && e.Change.How == history.ChangeSet })
	p.Unseen = first && observed(p.can) && granted && !recorded
	for i := 0; first && i < len(p.History.Events); i++ {
		e := &p.History.Events[i]
		extendFailed := e.Kind == history.Return && e.Do == history.Extend && e.Result != history.OK
		if extendFailed && e.Code != history.CodeUnsupported {
			p.Untested = fmt.Sprintf("the extend of %s failed without any fault, so renewals are not tested: %s", e.Host, e.Text)
		}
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
