package search

import (
	"time"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/history"
)

// Findings is what a verdict means for a cell.
type Findings struct {
	Answer result.Answer
	Story  string
	// See result.Data and result.Cell.
	Damage                    int
	TokensFell, RefusedHolder bool
}

// Read takes the findings that the machine cannot have caused.
func Read(v *checker.Verdict, h *history.History) Findings {
	x := Findings{Answer: result.OneHolder}
	for _, f := range v.Findings {
		if f.Excused || onlyOnServers(f, h) {
			continue
		}
		x.TokensFell = x.TokensFell || f.ID == checker.TokenRegression
		x.RefusedHolder = x.RefusedHolder || f.ID == checker.RefusedHolder
		if checker.Damage(f.ID) {
			x.Damage += max(f.Count, 1)
		}
		if answer := answerOf(f.ID); answer.Worse(x.Answer) {
			x.Answer, x.Story = answer, f.Words
		}
	}
	return x
}

func answerOf(finding string) result.Answer {
	switch {
	case finding == checker.DoubleGrant || finding == checker.StaleHolder:
		return result.TwoHolders
	case finding == checker.StaleWrite:
		return result.LateWrite
	case checker.Safety(finding) && finding != checker.TokenRegression: // tokens have their own mark
		return result.Broken
	}
	return result.OneHolder
}

// onlyOnServers reports whether a double grant had only one client that relied on the lock. A master that is cut off
// may extend a lease whose holder gets no confirmation, and so stops at its earlier deadline. The history has the
// deadlines only of a built-in lock: a library may renew by itself.
func onlyOnServers(f checker.Finding, h *history.History) bool {
	isOnePair := f.ID == checker.DoubleGrant && len(f.Grants) > 0 && f.More == 0
	if !isOnePair || h.Header.System == locks.External || h.Header.Discipline != history.ChecksLease {
		return false
	}
	var deadline time.Duration
	unconfirmed := false
	for _, e := range h.Events {
		isLease := e.Kind == history.Return && e.Grant == f.Grants[0] && (e.Do == history.Acquire || e.Do == history.Extend)
		switch {
		case !isLease:
		case e.Result != history.OK:
			unconfirmed = true
		case e.Validity == 0: // it lasts as long as a session
			return false
		default:
			deadline = e.T + e.Validity
		}
	}
	return unconfirmed && deadline < f.At
}
