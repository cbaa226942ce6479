package report

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/sequence"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/markdown"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/redact"
	"lockchaos/internal/text/targets"
)

// expectations say for each finding what a correct lock does.
var expectations = map[string]string{
	checker.NoGrant:         "An acquire succeeds only if the servers have granted the lock.",
	checker.FalseLease:      "While the library reports that a client holds the lock, the servers store the lock for that client.",
	checker.ForeignRelease:  "A client removes or shortens only its own lock.",
	checker.ForeignExtend:   "A client extends only its own lock.",
	checker.DoubleGrant:     "While a lease lasts, no other client gets the lock.",
	checker.TokenRegression: "Each fencing token is greater than all earlier ones.",
	checker.SilentReacquire: "A holder learns that it has lost the lock, even if the lock is free again.",
	checker.StaleHolder:     "A holder has stopped before another client gets the lock.",
	checker.StaleWrite:      "The resource refuses the write of a client that has lost the lock.",
	checker.LostUpdate:      "No acknowledged write is lost.",
	checker.SharedOwner:     "Each holder has its own owner value.",
	checker.LongLease:       "The lock of a dead holder expires within one TTL.",
	checker.EarlyLoss:       "The lock stays until its holder releases it, or its lease ends.",
	checker.RefusedHolder:   "The current holder of the lock is never refused.",
	checker.Orphan:          "When no caller has the lock, another client can get it.",
	checker.Wedge:           "After the fault, each call returns, and clients get the lock again.",
	checker.Lockout:         "While the lock is free and nothing fails, an acquire gets it.",
	checker.SleepingWaiter:  "A waiter gets the lock soon after it is free.",
	checker.Crash:           "A connection or server error does not crash the process.",
	checker.NeedlessError:   "A call succeeds if the servers are healthy and no other client competes for the lock.",
	checker.FalseLoss:       "A lock that the servers have just granted counts as valid.",
	checker.HiddenLoss:      "Releasing a lock that was already lost reports the loss to the caller.",
	checker.Overstay:        "An acquire waits no longer than its timeout.",
	checker.EndlessOverlap:  "A leader or holder that has lost its lease or its session is notified.",
	checker.StoppedLeader:   "A candidate that has stopped is not the leader.",
	checker.NoLeader:        "After the faults, each candidate can still be elected.",
	checker.Unavailable:     "Clients get the lock as often as the scenario demands.",
}

// dataExpectation stands for the findings of workloads.
const dataExpectation = "The data satisfies the invariants of its workload."

// failure returns the finding that a single run is reported for, or nil.
func (t *RunSummary) failure() *checker.Finding {
	if t.Verdict == nil || t.Manifest == nil {
		return nil
	}
	if t.Manifest.Search != nil {
		return t.found()
	}
	return t.Verdict.Failure()
}

// upstream is the report of one failure for the tracker of a library.
type upstream struct {
	strings.Builder
	*RunSummary
	h     *history.History
	found *checker.Finding
	end   int64 // the last event that the reader needs
	lock  savedLock
}

// writeUpstream writes the report of a run with a failure and a history.
func writeUpstream(w io.Writer, t *RunSummary, h *history.History) error {
	u := &upstream{RunSummary: t, h: h, found: t.failure(), end: int64(len(h.Events))}
	options := t.Options()
	u.lock = *cmp.Or(options.Subject, &options.Lock)
	if len(u.found.Events) > 0 {
		u.end = min(u.end, slices.Max(u.found.Events))
	}
	if b := t.bug(); b != nil {
		fmt.Fprintf(u, "## %s: %s\n\n%s The harm: %s. Trigger: %s.\n", md(u.title()), md(b.Title()), md(b.Summary+codeOf(*b)), md(b.Harm), md(b.Takes))
	} else if x := t.Manifest.Incident; x != nil {
		fmt.Fprintf(u, "## %s: %s\n\n%s\n", md(u.title()), md(x.Kind), md(x.Story))
	} else {
		fmt.Fprintf(u, "## %s: %s\n", md(u.title()), md(cmp.Or(t.cause().Name, u.found.Kind())))
	}
	if h.Header.Stepped {
		u.section("The calls, in order", u.callsInOrder())
	} else {
		u.section("What the caller did", u.callers())
	}
	u.section("What was expected", cmp.Or(expectations[u.found.ID], dataExpectation)+"\n")
	u.section("What happened", u.story())
	u.section("Versions", u.versions())
	u.section("To repeat it", u.repeat())
	u.details(sequence.InFull(h, u.found))
	_, err := io.WriteString(w, strings.Join(redact.Value(strings.Split(u.String(), "\n")), "\n"))
	return err
}

func (u *upstream) title() string {
	if len(u.lock.Command) == 0 {
		return u.System
	}
	host := scenario.Lock{System: locks.External, Command: u.lock.Command}
	return cmp.Or(host.Title(), host.Name())
}

func (u *upstream) section(title, text string) { fmt.Fprintf(u, "\n### %s\n\n%s", title, text) }

// indented returns a block of code. Unlike a fence, no text can end it.
func indented(text string) string {
	return "    " + strings.ReplaceAll(clean.Text(strings.TrimRight(text, "\n")), "\n", "\n    ") + "\n"
}

// callsInOrder lists the last calls and faults before the harm. It leaves out tries that were only refused, unless
// they are the harm.
func (u *upstream) callsInOrder() string {
	const most = 20
	var lines []string
	for _, e := range u.h.Events[:u.end] {
		switch {
		case e.Kind == history.Fault && e.Fault.Step == history.FaultProved:
			lines = append(lines, "*injected: "+md(e.Fault.Proof)+"*")
		case e.Kind == history.Call && e.Do != history.Check && !u.isIdle(e):
			lines = append(lines, fmt.Sprintf("at %s, client %s: %s", duration.Rough(e.T), md(e.Host), md(u.callWords(e))))
		case e.Kind == history.Note && e.Code == history.CodeAnswer:
			lines = append(lines, md(strings.TrimSpace(e.Host+" "+e.Text)))
		}
	}
	text := ""
	for _, line := range lines[max(0, len(lines)-most):] {
		text += "1. " + line + "\n"
	}
	return text
}

// isIdle reports whether a call had no part in the failure.
func (u *upstream) isIdle(call history.Event) bool {
	for _, e := range u.h.Events[call.Seq:] {
		switch {
		case e.Fault != nil && e.Fault.Op == call.Op:
			return false
		case e.Kind == history.Return && e.Op == call.Op:
			return e.Code == history.CodeUnsupported || e.Result == history.Refused && !slices.Contains(u.found.Events, e.Seq)
		}
	}
	return false
}

// callers lists the last calls of each host, and the faults.
func (u *upstream) callers() string {
	const mostCalls, mostFaults = 12, 8
	calls, faults := map[string][]string{}, []string(nil)
	for _, e := range u.h.Events[:u.end] {
		involved := len(u.found.Grants) == 0 || slices.Contains(u.found.Grants, cmp.Or(e.Grant, e.Op))
		switch {
		case e.Kind == history.Fault && e.Fault.Step == history.FaultProved:
			faults = append(faults, "- chaos: "+md(u.faultWords(e))+"\n")
		case e.Kind == history.Call && e.Do != history.Check && involved:
			calls[e.Host] = append(calls[e.Host], u.callWords(e))
		}
	}
	text := ""
	for _, host := range slices.Sorted(maps.Keys(calls)) {
		list := slices.Compact(calls[host])
		if len(list) > mostCalls {
			list = append([]string{"…"}, list[len(list)-mostCalls:]...)
		}
		text += "- client " + md(host) + ": " + md(strings.Join(list, "; ")) + "\n"
	}
	return text + strings.Join(faults[max(0, len(faults)-mostFaults):], "")
}

// faultWords describes a fault. The proof of a scenario's fault is a measurement, which tells a reader little.
func (u *upstream) faultWords(e history.Event) string {
	return fmt.Sprintf("%s of %s, its effect confirmed at %s", e.Fault.Name, targets.Words(e.Fault.Targets), e.T.Round(time.Millisecond))
}

// callWords describes a call with its answer.
func (u *upstream) callWords(call history.Event) string {
	words := sequence.CallName(&call)
	switch {
	case call.Wait == history.EndlessWait:
		words += " with an endless wait"
	case call.Wait > 0:
		words += " with a wait of " + call.Wait.String()
	}
	for _, e := range u.h.Events[call.Seq:] {
		if e.Kind == history.Return && e.Op == call.Op {
			return words + " → " + cmp.Or(e.Code, string(e.Result))
		}
	}
	return words + " → no answer"
}

func (u *upstream) story() string {
	if u.Manifest.Search == nil {
		words := u.found.Words
		if strings.Contains(u.Story, words) { // it goes on to the damage
			words = u.Story
		}
		text := md(words) + ". Blame: " + md(u.found.Blame) + ".\n\n" + indented(u.decidingEvents())
		for _, reason := range u.Verdict.Reasons {
			text += "\nThis run proves less: " + md(reason) + ".\n"
		}
		return text + "\nA scenario records the changes of the lock. Only `chaos explore` records its commands.\n"
	}
	text := md(u.found.Words) + ".\n\n" + indented(sequence.Text(u.BriefSteps(2*longestTrace))) +
		"\nw1 and w2 are clients. A line with `=` is a result of a library call, one with `→` a command with its result, and one with `!` an injected fault.\n"
	if k := u.cause().Known; k != nil && k.Address != "" {
		text += "\nSee also " + md(k.Address) + "\n"
	}
	return text
}

// decidingEvents lists the events on which the finding of a scenario rests.
func (u *upstream) decidingEvents() string {
	const most = 30
	text := ""
	for _, seq := range u.found.Events[:min(most, len(u.found.Events))] {
		if seq < 1 || seq > int64(len(u.h.Events)) {
			continue
		}
		e := u.h.Events[seq-1]
		words := []string{e.Host, e.Node, string(e.Kind), string(e.Do), string(e.Result), e.Code}
		switch {
		case e.Change != nil:
			words = []string{e.Node + ":", e.Change.How, "of the lock"}
			if e.Host != "" {
				words = append(words, "by", e.Host)
			}
		case e.Fault != nil:
			words = []string{"chaos:", e.Fault.Name, e.Fault.Step, targets.Words(e.Fault.Targets)}
		}
		text += fmt.Sprintf("%9.1f ms  %s\n", float64(e.T)/float64(time.Millisecond), clean.Line(strings.Join(strings.Fields(strings.Join(words, " ")), " "), maxWords))
	}
	return cmp.Or(text, "no single event shows it")
}

var worldWords = map[string]string{scenario.Simulation: "simulated", scenario.Remote: "on other machines"}

func (u *upstream) versions() string {
	m := u.Manifest.Machine
	lines := []string{"lock: " + u.title() + ", with a lease of " + u.h.Header.TTL.String()}
	for _, settings := range []map[string]any{u.lock.Settings, u.lock.Options} {
		for _, name := range slices.Sorted(maps.Keys(settings)) {
			lines = append(lines, fmt.Sprintf("option: %s=%v", name, redact.Settings(u.lock.Command, settings)[name]))
		}
	}
	if u.Manifest.Client != "" {
		lines = append(lines, "client: "+u.Manifest.Client)
	}
	lines = append(lines, u.Verdict.Caveats...)
	lines = append(lines, "servers: "+strings.Join(lists.AppendNew(serversOf(u.RunSummary), u.nodes(), worldWords[u.World]), ", "), fmt.Sprintf("lockchaos: commit %s, on %s", cmp.Or(m.Commit, "unknown"), m.OS))
	for _, version := range u.Manifest.Adapter {
		lines = append(lines, "adapter: "+version)
	}
	text := ""
	for _, line := range lines {
		text += "- " + md(line) + "\n"
	}
	return text
}

func (u *upstream) nodes() string {
	switch {
	case u.lock.Replica:
		return "a master with a replica"
	case u.lock.Nodes != nil:
		return layoutWords(fmt.Sprint(u.lock.Nodes))
	}
	return u.topology()
}

func (u *upstream) repeat() string {
	call := program.ParseCall(u.Repeat)
	arguments := call[min(1, len(call)):] // the path of the program is that of the sender
	text := indented("chaos " + clean.Line(arguments.String(), maxWords))
	if arguments.Word(0) == "replay" {
		return text + "\nTo check a fix, add `--lock NAME@VERSION`, or `--lock` with the command of an adapter for the patched lock.\n"
	}
	return text + "\nTo attach this run, save it with `chaos report RUN -o failure.zip`.\n"
}

// details adds the commands and the scripts, as far as the report has room.
func (u *upstream) details(commands string, scripts []string) {
	if commands == "" {
		return
	}
	const room = 200 // for the last lines
	u.WriteString("\n<details><summary>The commands and their scripts in full</summary>\n")
	for i, block := range append([]string{commands}, scripts...) {
		part := "\n" + indented(block)
		if i > 0 {
			part = fmt.Sprintf("\nScript %d:\n", i) + part
		}
		if u.Len()+len(part) > document.MaxMarkdown-room {
			part = "\n*A part is left out, because the report would be too long. The history of the run has it.*\n"
		}
		if u.Len()+len(part) < document.MaxMarkdown-room/2 {
			u.WriteString(part)
		}
	}
	u.WriteString("\n</details>\n")
}

// md shortens a text, and escapes it for Markdown.
func md(s string) string { return markdown.Text(clean.Line(s, maxWords)) }
