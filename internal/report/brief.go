package report

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"
	"text/tabwriter"
	"unicode/utf8"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/prose"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// The maximum width and number of lines of a brief report. The caller prints some more lines, so that
// the whole output has at most 40.
const (
	briefWidth = 100
	briefLines = 32
)

// Brief writes a short report for a terminal: the causes that broke each lock, and the unexpected
// runs. For a single scenario it says what happened. width is the width of the terminal, or 0 if w
// is not a terminal.
func Brief(w io.Writer, d *Digest, width int) error {
	if d.Search() != nil {
		_, err := io.WriteString(w, briefSearch(d, width))
		return err
	}
	if d.incident() != "" {
		_, err := io.WriteString(w, clean.Text(briefIncident(d, screenWidth(width))))
		return err
	}
	all, text, table, wide := firstScreen(d.Answers()), "", "", briefWidth
	if width > 0 {
		wide = min(width, wide)
	}
	if len(d.Questions) == 1 {
		text = d.Questions[0].outcomes(wide)
		if a := all[0]; a.Compared+a.Topology+a.Basis != "" {
			text = hanging(wide, "", 2, a.headline()) + "\n" + text
		}
	} else {
		text, table = answerTable(all, wide)+d.failovers(wide)+d.longestOutage(wide), d.guardTable(all, wide)
	}
	text = missingNotice(d.Missing, wide) + text
	odd := complaints(shortened(d.Assessments()), len(d.Questions) == 1)
	if len(odd) == 0 && lines(text+table+d.serverLine()) <= briefLines {
		text += table
	}
	for i, words := range odd {
		room := briefLines - lines(text+d.serverLine()) - 2
		if i > 0 && lines(words) > room {
			text += fmt.Sprintf("and %d more: see the report, or use --verbose\n\n", len(odd)-i)
			break
		}
		text += cut(words, max(room, 6))
	}
	text += d.serverLine() + d.expected() + "\n"
	text += d.nextStep()
	_, err := io.WriteString(w, Wrapped(clean.Text(text), width))
	return err
}

// headline names the lock of a single scenario, and says how it did.
func (a *Answer) headline() string {
	about := cmp.Or(a.Compared, a.About)
	words := strings.Join(appendNew(nil, about, a.Basis), "; ") + "."
	if a.library != "" && a.libraryBefore(about) == "" {
		return words
	}
	return cmp.Or(a.library, a.System) + ": " + words
}

// libraryBefore returns the library, unless a text already begins with it.
func (a *Answer) libraryBefore(text string) string {
	if strings.HasPrefix(text, a.library) {
		return ""
	}
	return a.library
}

// expected counts the runs that are as expected, and the runs that cannot be trusted.
func (d *Digest) expected() string {
	subject, good := "", "as expected"
	as := d.Counted()
	switch {
	case d.replaced():
		if knownFaults(as) == "" && !slices.ContainsFunc(as, byDesign) {
			good = "as with a correct lock"
		}
	case d.selfTest():
		subject, good = "self-test of this program: ", "as documented"
	}
	if len(as) == 0 && len(d.Runs) > 0 {
		return "the machine disturbed this run, so it was repeated, and does not count"
	}
	worlds, n, doubted, prevented := map[string]bool{}, 0, 0, 0
	for _, a := range as {
		worlds[a.World] = true
		if a.AsExpected {
			n++
			if a.Lock != "" && a.Verdict != nil && a.Verdict.Prevented && !byDesign(a) {
				prevented++
			}
		}
		if a.Doubted() {
			doubted++
		}
	}
	s := fmt.Sprintf("%s%d of %s %s ended %s", subject, n, count(len(as), "run"), prose.Where(slices.Sorted(maps.Keys(worlds))...), good)
	if prevented > 0 {
		s += fmt.Sprintf(" (in %d, the tested situation did not occur, perhaps because of the lock)", prevented)
	}
	if n := d.acceptedAnyway(); n > 0 {
		s += fmt.Sprintf(" (%d broken, but the scenario accepts any outcome)", n)
	}
	s += knownFaults(as)
	if doubted > 0 {
		s += whyDoubted(as, doubted)
	}
	return s
}

// acceptedAnyway counts the broken runs of --lock whose scenario accepts any outcome.
func (d *Digest) acceptedAnyway() (n int) {
	for _, t := range d.Runs {
		if t.Lock != "" && t.AsExpected && !t.Replaced && t.unclear() && !t.Verdict.Prevented {
			n++
		}
	}
	return n
}

// knownFaults counts the runs that show a known fault, and names their locks. It returns the end of a
// sentence, or "".
func knownFaults(as []*results.Assessment) string {
	n, systems := 0, []string(nil)
	for _, a := range results.NotReplaced(as) {
		if len(a.Known) > 0 {
			n, systems = n+1, appendNew(systems, a.System)
		}
	}
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("; known faults of %s showed in %s", strings.Join(systems, ", "), count(n, "run"))
}

// Counted returns the runs that count: all except replaced tries. With --lock, it also leaves out
// the canary, which keeps its own lock.
func (d *Digest) Counted() []*results.Assessment {
	as := results.NotReplaced(d.Assessments())
	if d.replaced() {
		as = slices.DeleteFunc(as, func(a *results.Assessment) bool { return a.Lock == "" })
	}
	return as
}

// whyDoubted says why n of the runs cannot be trusted.
func whyDoubted(as []*results.Assessment, n int) string {
	why := fmt.Sprintf(", BUT %d NOT to be trusted: ", n)
	fails := false
	for _, a := range as {
		switch {
		case !a.Doubted():
		case slices.ContainsFunc(a.Trust.Doubts, func(d string) bool { return strings.HasPrefix(d, "the canary") }):
			return why + "this program missed an error that it must find"
		case a.Trust.Control == checker.Violated:
			fails = true
		}
	}
	if fails {
		return fmt.Sprintf("; %d do not show what a fault does, because the lock fails without one, too", n)
	}
	return why + "the same runs without faults are not as expected"
}

// replaced reports whether --lock replaced the locks of the scenarios.
func (d *Digest) replaced() bool {
	return slices.ContainsFunc(d.Runs, func(t *RunSummary) bool { return t.Lock != "" })
}

// selfTest reports whether the runs cover several scenarios with locks of the catalogue. The
// results of these locks are known, so the runs also test this program.
func (d *Digest) selfTest() bool {
	isUsers := func(t *RunSummary) bool {
		fromFile := path.Ext(runner.ScenarioOfCommand(t.Repeat)) != "" // the name of a scenario has no dot
		return t.Lock != "" || t.System == locks.External || fromFile
	}
	return len(d.Questions) > 1 && !slices.ContainsFunc(d.Runs, isUsers)
}

// SelfTest says whether chaos found what its scenarios document. This says nothing about a lock of
// the user.
func (d *Digest) SelfTest() string {
	s := cmp.Or(d.incident(), capital(d.expected()))
	if d.Missing != "" {
		s += "; " + d.Missing
	}
	return s
}

// answerTable returns a table of what broke each lock, and of the guards that helped. If there is
// room, a second line describes the lock or compares it with a correct one.
func answerTable(all []*Answer, width int) string {
	const most = 21           // lines; leaves room for the table of guards
	right := width * 30 / 100 // width of the last column
	left := 0
	for _, a := range all {
		left = max(left, utf8.RuneCountInString(clean.Line(a.System, maxName))+2)
	}
	middle := width - left - right
	text := pad("", left) + pad("what broke the lock", middle) + "data safe with\n"
	for _, a := range all {
		cause, helped := a.BrokenBy(middle-2), a.SafeWith(right)
		text += strings.TrimRight(pad(clean.Line(a.System, maxName), left)+pad(clean.Line(cause, maxWords)+"  ", middle)+helped, " ") + "\n"
		if about := cmp.Or(a.Compared, a.About); about != "" && (a.Compared != "" || 2*len(all) < most) {
			text += hanging(width, "  ", 2, strings.Join(appendNew(nil, a.libraryBefore(about), about, a.Basis), "; "))
		}
	}
	if warning := NoRanking(all); warning != "" {
		text += hanging(width, "", 0, warning)
	}
	return text + "\n"
}

// fitWords lists the words that fit into a line, in order, and counts the omitted ones.
func fitWords(words []string, width int) string {
	best := upTo(words, 1)
	var shown []string
	for _, word := range words {
		s := strings.Join(append(shown, word), ", ")
		if n := len(words) - len(shown) - 1; n > 0 {
			s += fmt.Sprintf(", %d more", n)
		}
		if utf8.RuneCountInString(s) <= width {
			best, shown = s, append(shown, word)
		}
	}
	return best
}

// guardTable counts the broken scenarios of each lock system by guard. If there is no room, it
// leaves out the locks and the guards with the fewest scenarios.
func (d *Digest) guardTable(all []*Answer, width int) string {
	const most = 4
	if NoRanking(all) != "" {
		all = []*Answer{total(all)}
	}
	tried := map[string]int{}
	small := max(0, len(all)-most)
	all = all[:len(all)-small]
	for _, a := range all {
		for guard, share := range a.Tried {
			tried[guard] += share.Of
		}
	}
	guards := slices.DeleteFunc(workloads.Forms(), func(g string) bool { return tried[g] == 0 })
	for left := 0; ; left++ {
		var b strings.Builder
		w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
		fmt.Fprintf(w, "broken scenarios by guard\t%s\n", strings.Join(guards, "\t"))
		for _, a := range all {
			fmt.Fprint(w, clean.Line(a.System, maxName))
			for _, g := range guards {
				if s := a.Tried[g]; s != nil {
					fmt.Fprintf(w, "\t%d of %d", s.Broken, s.Of)
				} else {
					fmt.Fprint(w, "\t·")
				}
			}
			fmt.Fprintln(w)
		}
		w.Flush()
		head, _, _ := strings.Cut(b.String(), "\n")
		if utf8.RuneCountInString(head) <= width || len(guards) < 2 {
			var legend []string
			for _, g := range [][2]string{{workload.None, "the lock alone"}, {"fence", "the resource checks a token"}, {"version", "compare-and-set"}, {"atomic", "an atomic update"}} {
				if slices.Contains(guards, g[0]) {
					legend = append(legend, g[0]+": "+g[1])
				}
			}
			if strings.Contains(b.String(), "·") {
				legend = append(legend, "·: not tried")
			}
			b.WriteString(hanging(width, "", 0, strings.Join(legend, "; ")) + program.Name() + " list guards explains each guard")
			if left+small > 0 {
				b.WriteString("; the report has all locks and guards")
			}
			b.WriteByte('\n')
			if why := d.GuardsBroke(); why != "" {
				b.WriteString(hanging(width, "why guards broke: ", 2, why))
			}
			return b.String() + "\n"
		}
		rarest := slices.MinFunc(guards, func(a, b string) int { return tried[a] - tried[b] })
		guards = slices.DeleteFunc(guards, func(g string) bool { return g == rarest })
	}
}

// total adds up the scenarios of all locks, by guard.
func total(all []*Answer) *Answer {
	sum := &Answer{System: "all locks", Tried: map[string]*Share{}}
	for _, a := range all {
		for guard, share := range a.Tried {
			before := cmp.Or(sum.Tried[guard], &Share{})
			sum.Tried[guard] = &Share{before.Broken + share.Broken, before.Of + share.Of}
		}
	}
	return sum
}

// guard returns the description of a guard. All workloads with this guard describe it alike.
func guard(name string) (workload.Form, bool) {
	for _, w := range workloads.All() {
		if f, ok := w.Form(name); ok {
			return f, true
		}
	}
	return workload.Form{}, false
}

func (d *Digest) Guards() []workload.Form {
	var all []workload.Form
	for _, name := range workloads.Forms() {
		if f, ok := guard(name); ok && slices.ContainsFunc(d.Rows, func(r Row) bool { return r.Guard == name }) {
			all = append(all, f)
		}
	}
	return all
}

// GuardsBroke says why guards did not protect the resource, or returns "" if they all did.
func (d *Digest) GuardsBroke() string {
	order, late := 0, 0
	var others []string
	for _, r := range d.Rows {
		form, _ := guard(r.Guard)
		for _, c := range r.Cells {
			switch {
			case r.Guard == workload.None || c == nil || c.Rate.N == 0:
			case form.Relies != workload.Tokens:
				if why := fmt.Sprintf("%s: %s with %s", r.Guard, c.harm(), c.cause()); !slices.Contains(others, why) {
					others = append(others, why)
				}
			case slices.ContainsFunc(c.Shown.Verdict.Findings, func(f checker.Finding) bool { return f.ID == checker.TokenRegression && decides(f) }):
				order++
			default:
				late++
			}
		}
	}
	var why []string
	if order > 0 {
		why = append(why, fmt.Sprintf("the token did not grow (%s)", count(order, "scenario")))
	}
	if late > 0 {
		why = append(why, fmt.Sprintf("a late write arrived before the higher token (%s)", count(late, "scenario")))
	}
	if len(why) > 0 {
		others = append([]string{"fence: " + strings.Join(why, ", or ")}, others...)
	}
	return strings.Join(others, "; ")
}

// outcomes says what happened in a scenario with each guard, and how to repeat it.
func (q *Question) outcomes(width int) string {
	var b strings.Builder
	b.WriteString(hanging(width, "", 0, strings.TrimSuffix(q.Scenario+": "+q.About, ": ")) + "\n")
	left := len("no faults") + 2
	for _, c := range q.Cells {
		left = max(left, utf8.RuneCountInString(clean.Line(guardLabel(c.Guard), maxName))+2)
	}
	var worst *RunSummary
	for _, c := range q.Cells {
		b.WriteString(hanging(width, pad(clean.Line(guardLabel(c.Guard), maxName), left), left, clean.Line(c.happened()+c.Shown.outageSentence(), maxWords)))
		if worst == nil || c.Shown.urgency() < worst.urgency() {
			worst = c.Shown
		}
	}
	if q.Control != "" {
		b.WriteString(pad("no faults", left) + q.Control + "\n")
	}
	if worst != nil && worst.Repeat != "" {
		fmt.Fprintf(&b, "\nrepeat: %s\n", clean.Line(worst.Repeat, maxWords))
	}
	return b.String() + "\n"
}

// happened says what happened in the trials of a cell.
func (c *Cell) happened() string {
	t, s, blame := c.Shown, c.Mark, ""
	if words := t.prevented(); words != "" {
		return words
	}
	if c.Rate.N == 0 {
		s = t.Outcome()
		if n := c.troubled(); n > 0 && len(c.Runs) > 1 {
			s += fmt.Sprintf(", in %d of %d trials", n, len(c.Runs))
		}
	} else if harm := c.harm(); harm != "" {
		s = broken + " (" + harm + ")"
		if t.Blame != "" {
			blame = ". Blame: " + t.Blame
		}
		if c.Rate.Of > 1 {
			s += fmt.Sprintf(", in %d of %d trials", c.Rate.N, c.Rate.Of)
		}
	}
	if words := t.LockBug(); words != "" {
		s = words + ". " + capital(s)
	}
	switch {
	case t.held && c.Guard != workload.None:
		return s + ": the lock failed, but the guard prevented damage"
	case t.Story != "":
		s += ": " + t.Story
	}
	return s + blame
}

func lines(s string) int { return strings.Count(s, "\n") }

// cut shortens a text to at most the given number of lines.
func cut(text string, most int) string {
	if lines(text) <= most {
		return text
	}
	all := strings.SplitAfter(text, "\n")
	return strings.Join(all[:most-2], "") + "  …\n\n"
}
