// Package sequence turns a stepped history into the steps that a reader follows: the lock's own commands,
// its answers, and the deviations between them.
package sequence

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/election"
	"lockchaos/internal/history"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/excerpt"
)

// Of returns the steps of a history up to the end of a finding, or all steps if f is nil.
func Of(h *history.History, f *checker.Finding) []Step { return Marked(h, f, 0) }

// Marked is like Of. If wrong is not 0, the mark is at the command with this event.
func Marked(h *history.History, f *checker.Finding, wrong int64) []Step {
	return shortened(every(h, f, wrong))
}

func every(h *history.History, f *checker.Finding, wrong int64) []Step {
	var steps []Step
	words, leases := newReader(h), map[string]time.Duration{}
	from, before := int64(0), time.Duration(0)
	var idle map[int64]bool
	if f != nil && checker.Safety(f.ID) {
		idle = idleTries(h)
	}
	for _, e := range h.Events {
		words.see(&e)
		if idle[e.Op] && e.Seq != wrong || e.Kind == history.Record && e.Change.How == history.ChangeExpire {
			continue
		}
		s, shown := stepOf(&e, f, words)
		if shown || e.Kind == history.Record {
			steps, before = appendTime(steps, leases, e.T, e.T-before, h.Header.TTL), e.T
		}
		if e.Kind == history.Record {
			leases[e.Node] = e.Change.Until
			if e.Host != "" {
				from = cmp.Or(from, e.Seq) // a change comes before the note of its command
			}
		}
		if !shown {
			continue
		}
		s.First, s.Last = e.Seq, e.Seq
		if !isQueued(s.Reply) {
			s.First = cmp.Or(from, e.Seq)
			from = 0
		}
		steps = appendStep(steps, s)
	}
	if f != nil && len(f.Events) > 0 {
		steps = mark(steps, h, f, wrong)
	}
	pointAt(steps, wrong)
	for i, s := range steps {
		if isOtherCommand := s.Nodes != nil && (wrong < s.First || wrong > s.Last); isOtherCommand {
			steps[i].Source = "" // it can have the mark only because the finding ends there
		}
	}
	return steps
}

// pointAt marks the step with the event wrong. Without such a step, the mark stays where it is.
func pointAt(steps []Step, wrong int64) {
	isWrong := func(s Step) bool { return wrong != 0 && s.First <= wrong && wrong <= s.Last }
	if !slices.ContainsFunc(steps, isWrong) {
		return
	}
	for i := range steps {
		steps[i].Here = isWrong(steps[i])
	}
}

// idleTries finds the acquires that were refused after a single command, and that no fault or change
// belongs to.
func idleTries(h *history.History) map[int64]bool {
	idle, commands := map[int64]bool{}, map[int64]string{}
	var open int64 // the last call, while nothing of interest has happened since
	for _, e := range h.Events {
		switch {
		case e.Kind == history.Call:
			open = e.Op
		case e.Kind == history.Note && e.Op == open && cmp.Or(commands[open], e.Text) == e.Text:
			commands[open] = e.Text
		case e.Kind == history.Return && e.Op == open && e.Result == history.Refused:
			idle[open] = true
		case e.Kind != history.Stall:
			open = -1
		}
	}
	return idle
}

// appendStep adds a step, or only its node if the last step is the same command.
func appendStep(steps []Step, s Step) []Step {
	if n := len(steps) - 1; n >= 0 && continues(steps[n], s) {
		steps[n].Nodes, steps[n].Last = append(steps[n].Nodes, s.Nodes...), s.Last
		return steps
	}
	return append(steps, s)
}

func continues(s, next Step) bool {
	return s.Nodes != nil && next.Nodes != nil && s.Host == next.Host && s.Words == next.Words && s.Reply == next.Reply && !slices.Contains(s.Nodes, next.Nodes[0])
}

// appendTime adds a step if a lease has ended by now, or if much time has passed.
func appendTime(steps []Step, leases map[string]time.Duration, now, passed, ttl time.Duration) []Step {
	if passed <= ttl/5 {
		passed = 0
	}
	leaseEnds := false
	for node, until := range leases {
		if until != 0 && until <= now {
			delete(leases, node)
			leaseEnds = true
		}
	}
	if passed == 0 && !leaseEnds {
		return steps
	}
	return append(steps, timeStep(passed, leaseEnds))
}

func stepOf(e *history.Event, f *checker.Finding, commands *reader) (s Step, shown bool) {
	matters := e.Do != history.Check || f != nil && slices.Contains(f.Events, e.Seq)
	switch {
	case e.Kind == history.Note && e.Code == history.CodeCommand:
		return commands.command(e), true
	case e.Kind == history.Fault && e.Fault.Step == history.FaultProved:
		return Step{Words: brief(e.Fault.Proof, 120), Deviation: true}, true
	case e.Kind == history.Note && (e.Code == history.CodeAnswer || e.Code == history.CodeRunaway):
		return Step{Host: e.Host, Words: brief(e.Text, 56), Source: brief(e.Source, longestSource)}, true
	case election.IsShown(e):
		return Step{Host: e.Host, Words: brief(e.Text, 72)}, true
	case e.Kind == history.Exit && e.Text != "":
		return Step{Host: e.Host, Words: "its process ends"}, true
	case e.Kind == history.Call && e.Wait > 0:
		return Step{Host: e.Host, Words: "starts an acquire that waits " + waitWords(e.Wait)}, true
	case e.Kind == history.Lost:
		return Step{Host: e.Host, Words: "reports the loss of the lock"}, true
	case e.Kind == history.Return && e.Code != history.CodeUnsupported && matters:
		words := fmt.Sprintf("%s: %s", CallName(e), cmp.Or(e.Code, string(e.Result)))
		if e.Validity > 0 && f != nil && f.ID == checker.FalseLease {
			words += fmt.Sprintf(", valid for %d ms", e.Validity.Milliseconds())
		}
		if e.Token != 0 && f != nil && f.ID == checker.TokenRegression {
			words += fmt.Sprintf(", token %d", e.Token)
		}
		return Step{Host: e.Host, Words: brief(words, 56)}, true
	}
	return s, false
}

func waitWords(wait time.Duration) string {
	if wait == history.EndlessWait {
		return "without a limit"
	}
	return "up to " + wait.String()
}

// randomValue matches hashes, and owner values that never got the lock.
var randomValue = regexp.MustCompile(`\w*[0-9a-f][0-9a-f-]{15,}|^[\w+/-]{20,}=+$`)

// brief shortens a text of a host or node.
func brief(text string, most int) string { return clean.Line(excerpt.Cut(text, most), most) }

// ownerNames replaces each random owner value by the name of its host: w1, then w1#2.
func ownerNames(h *history.History) *strings.Replacer {
	const shortest = 8 // a shorter value may be part of other words
	var pairs []string
	seen, values := map[string]bool{}, map[string]int{}
	name := func(value, host string) {
		if len(value) >= shortest && host != "" && !seen[value] {
			seen[value] = true
			values[host]++
			pairs = append(pairs, value, strings.TrimSuffix(fmt.Sprintf("%s#%d", host, values[host]), "#1"))
		}
	}
	for _, e := range h.Events {
		name(e.Owner, e.Host)
	}
	if pairs == nil { // no record has an owner, perhaps because each has a key of its own
		for _, e := range h.Events {
			name(ownerInKey(&e), e.Host)
		}
	}
	return strings.NewReplacer(pairs...)
}

// ownerInKey returns the random value of a command that is both a part of its key and an argument, or "".
func ownerInKey(e *history.Event) string {
	if words := strings.Fields(e.Text); e.Code == history.CodeCommand && len(words) > 2 {
		value := randomValue.FindString(words[1])
		if value != words[1] && slices.Contains(words[2:], value) {
			return value
		}
	}
	return ""
}

// mark cuts the steps after a finding. It marks the last command that harmed a lock, or else the last
// step.
func mark(steps []Step, h *history.History, f *checker.Finding, wrong int64) []Step {
	end := slices.Max(f.Events)
	if hangs(h, f) {
		end = lastEventOf(h, h.Events[end-1].Op)
		if wrong > end { // the call waits for a lock that a later release has left behind
			end = lastEventOf(h, h.Events[wrong-1].Op)
		}
	}
	here := slices.IndexFunc(steps, func(s Step) bool { return s.Last >= end && !isQueued(s.Reply) })
	if here < 0 {
		here = len(steps) - 1
	}
	shown := here + 1
	for i, s := range steps {
		if s.Deviation { // a later deviation can be the reason why a command does harm
			shown = min(max(shown, i+2), len(steps))
		}
	}
	for i, s := range steps[:here+1] {
		for seq := s.First; s.Nodes != nil && seq <= s.Last; seq++ {
			involved := slices.Contains(f.Events, seq) || f.Cause != "" && seq > f.Events[0]
			if !involved || !harms(h, seq) {
				continue
			}
			if f.ID != checker.FalseLease || h.Events[seq-1].Change.How == history.ChangeDelete { // only a removal can cause a false lease
				here = i
			}
		}
	}
	if here >= 0 {
		steps[here].Here = true
	}
	return steps[:shown]
}

func lastEventOf(h *history.History, op int64) int64 {
	for _, e := range slices.Backward(h.Events) {
		if e.Op == op {
			return e.Seq
		}
	}
	return 0
}

// harms reports whether an event changes a lock that its node already has.
func harms(h *history.History, seq int64) bool {
	e := h.Events[seq-1]
	for _, earlier := range slices.Backward(h.Events[:seq-1]) {
		if e.Kind == history.Record && earlier.Kind == history.Record && earlier.Node == e.Node {
			return earlier.Change.How == history.ChangeSet || earlier.Change.How == history.ChangeExtend
		}
	}
	return false
}

// Text returns the steps as lines for a terminal.
func Text(steps []Step) string {
	several := slices.ContainsFunc(steps, func(s Step) bool { return slices.ContainsFunc(s.Nodes, func(n string) bool { return n != "n1" }) })
	width := 0
	for _, s := range steps {
		if s.Nodes != nil {
			width = max(width, len([]rune(s.Words)))
		}
	}
	var b strings.Builder
	for _, s := range steps {
		line := fmt.Sprintf("  %-3s %s", s.Host, s.Words)
		switch {
		case s.Deviation:
			line = "  !   " + s.Words
		case s.Nodes != nil && several:
			line = fmt.Sprintf("  %-3s %-*s → %s: %s", s.Host, width, s.Words, strings.Join(s.Nodes, " "), s.Reply)
		case s.Nodes != nil:
			line = fmt.Sprintf("  %-3s %-*s → %s", s.Host, width, s.Words, s.Reply)
		case s.Host != "":
			line = fmt.Sprintf("  %-3s   = %s", s.Host, s.Words)
		}
		b.WriteString(clean.Text(line+pointer(s)) + "\n")
	}
	return b.String()
}

const longestSource = 200

// pointer marks the wrong step. It names the place of that step, and of each exception.
func pointer(s Step) string {
	isException := s.Nodes == nil && s.Source != ""
	if !s.Here && !isException {
		return ""
	}
	return "   ← " + cmp.Or(s.Source, "here")
}

// CallName names the call of an event, with its mode.
func CallName(e *history.Event) string {
	if e.Do == history.Leave && e.Mode == history.ModeRead {
		return "downgrade"
	}
	return strings.TrimSpace(e.Mode + " " + string(e.Do))
}
