package report

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/prose"
	"lockchaos/workloads/workload"
)

// headWidth is the maximum width of a column head. Longer heads are broken at a hyphen.
const headWidth = 15

// defaultWidth is the width of a matrix that is not written to a terminal.
const defaultWidth = 120

// Terminal writes the matrix, the stories and the unexpected results. width is the width of the
// terminal, or 0 if w is not a terminal.
func Terminal(w io.Writer, as []*results.Assessment, dir string, width int) error {
	var b strings.Builder
	as = shortened(as)
	b.WriteString(missingNotice(missing(as), screenWidth(width)))
	m := newMatrix(as)
	m.write(&b, cmp.Or(width, defaultWidth))
	stories(&b, m)
	writeList(&b, m, heldByGuard+":", containedFindings)
	writeList(&b, m, "These failures cost something, but do no damage:", costlyFindings)
	writeList(&b, m, "Nobody holds the lock, but nobody can get it:", wedged)
	writeLatencies(&b, m)
	b.WriteString(strings.Join(complaints(as, true), ""))
	writeEvidence(&b, as)
	summary(&b, as, dir)
	_, err := io.WriteString(w, Wrapped(clean.Text(b.String()), width))
	return err
}

// write prints the matrix in several parts if its columns do not fit side by side.
func (m *matrix) write(b *strings.Builder, width int) {
	left := len("lock system × guard")
	for _, r := range m.rows {
		left = max(left, len(r.system)+len(r.guard)+3)
	}
	for rest := m.columns; len(rest) > 0; {
		n, used := 0, left
		for n < len(rest) {
			wide := m.columnWidth(rest[n]) + 2
			if n > 0 && used+wide > width {
				break
			}
			used += wide
			n++
		}
		m.band(b, rest[:n], left)
		rest = rest[n:]
	}
}

func (m *matrix) columnWidth(c string) int {
	wide := 0
	for _, part := range head(c) {
		wide = max(wide, len(part))
	}
	for _, r := range m.rows {
		if cell := m.cells[r][c]; cell != nil {
			wide = max(wide, len(cell.text()))
		}
	}
	return wide
}

// head breaks the name of a column into lines at hyphens.
func head(name string) []string {
	var lines []string
	line := ""
	for _, word := range strings.SplitAfter(name, "-") {
		if line != "" && len(line)+len(word) > headWidth {
			lines = append(lines, line)
			line = ""
		}
		line += word
	}
	return append(lines, line)
}

func (m *matrix) band(b *strings.Builder, columns []string, left int) {
	heads, tall := make([][]string, len(columns)), 0
	for i, c := range columns {
		heads[i] = head(c)
		tall = max(tall, len(heads[i]))
	}
	for line := range tall {
		first := ""
		if line == tall-1 {
			first = "lock system × guard"
		}
		cells := make([]string, len(columns))
		for i := range columns {
			if k := line - (tall - len(heads[i])); k >= 0 {
				cells[i] = heads[i][k]
			}
		}
		m.line(b, columns, left, first, cells)
	}
	for _, r := range m.rows {
		cells, any := make([]string, len(columns)), false
		for i, c := range columns {
			cells[i] = "·"
			if cell := m.cells[r][c]; cell != nil {
				cells[i], any = cell.text(), true
			}
		}
		if any {
			m.line(b, columns, left, r.system+" × "+r.guard, cells)
		}
	}
	b.WriteByte('\n')
}

func (m *matrix) line(b *strings.Builder, columns []string, left int, first string, cells []string) {
	var l strings.Builder
	l.WriteString(pad(first, left))
	for i, c := range columns {
		l.WriteString("  " + pad(cells[i], m.columnWidth(c)))
	}
	b.WriteString(strings.TrimRight(l.String(), " ") + "\n")
}

// stories describes the first violated run of each cell, with the command that repeats it.
func stories(b *strings.Builder, m *matrix) {
	for _, r := range m.rows {
		for _, c := range m.columns {
			cell := m.cells[r][c]
			if cell == nil {
				continue
			}
			for _, a := range cell.runs {
				if a.Verdict == nil || a.Verdict.Outcome != checker.Violated {
					continue
				}
				story(b, a)
				break
			}
		}
	}
}

func story(b *strings.Builder, a *results.Assessment) {
	words := a.Verdict.Story()
	if words == "" {
		return
	}
	fmt.Fprintf(b, "%s, guard %s: %s (%s, on %s)\n  %s\n", a.Scenario, a.Guard, kinds(a.Verdict), blameText(a.Verdict), a.World, words)
	for _, reason := range a.Verdict.Reasons {
		fmt.Fprintf(b, "  but: %s\n", reason)
	}
	fmt.Fprintf(b, "  repeat: %s\n\n", a.Repeat)
}

// writeList writes a heading and at most one line for each cell. The function line returns the text
// for a run, or "" to skip the run. The line of a cell is the text for its first run that has one.
func writeList(b *strings.Builder, m *matrix, heading string, line func(*results.Assessment) string) {
	found := false
	for _, r := range m.rows {
		for _, c := range m.columns {
			cell := m.cells[r][c]
			if cell == nil {
				continue
			}
			for _, a := range cell.runs {
				text := line(a)
				if text == "" {
					continue
				}
				if !found {
					b.WriteString(heading + "\n")
					found = true
				}
				fmt.Fprintf(b, "  %s\n", text)
				break
			}
		}
	}
	if found {
		b.WriteByte('\n')
	}
}

// wedged describes a lock that became free but that nobody could get any more. It returns "" for
// any other lock.
func wedged(a *results.Assessment) string {
	if a.Verdict == nil {
		return ""
	}
	for _, f := range a.Verdict.Findings {
		if f.ID == checker.Wedge {
			return fmt.Sprintf("%s, guard %s: %s", a.Scenario, a.Guard, f.Words)
		}
	}
	return ""
}

// containedFindings lists the findings that a guard made harmless in a safe run.
func containedFindings(a *results.Assessment) string {
	if a.Verdict == nil || a.Verdict.Outcome != checker.Safe || a.Guard == workload.None {
		return ""
	}
	what := tally(a.Verdict, func(f checker.Finding) bool { return f.Contained })
	if what == "" {
		return ""
	}
	return fmt.Sprintf("%s, guard %s: %s; stale operations refused: %d", a.Scenario, a.Guard, what, a.Verdict.Counts.Stale)
}

// kinds lists the findings that decide the outcome, by kind and with their number.
func kinds(v *checker.Verdict) string { return tally(v, decides) }

func tally(v *checker.Verdict, which func(checker.Finding) bool) string {
	count := map[string]int{}
	var order []string
	for _, f := range v.Findings {
		if !which(f) {
			continue
		}
		name := f.Kind()
		if count[name] == 0 {
			order = append(order, name)
		}
		count[name] += f.Number()
	}
	for i, name := range order {
		if n := count[name]; n > 1 {
			order[i] = fmt.Sprintf("%s ×%d", name, n)
		}
	}
	return strings.Join(order, ", ")
}

// blameWords explains the names in a verdict that a new reader does not understand.
var blameWords = map[string]string{checker.BlameHolder: "worker that continued without the lock", checker.BlameClock: "clock of a worker"}

// blameText names the components to blame for the first causes.
func blameText(v *checker.Verdict) string {
	who := map[string]bool{}
	for _, f := range v.Findings {
		if !decides(f) {
			continue
		}
		if f.Follows > 0 { // blame the cause of f, even if the cause itself did no damage
			f = v.Findings[f.Follows-1]
		}
		who[f.Blame] = true
	}
	names := slices.Sorted(maps.Keys(who))
	for i, name := range names {
		names[i] = cmp.Or(blameWords[name], name)
	}
	return "blame: " + strings.Join(names, ", ")
}

// unexpectedRun describes a run that is not as expected. storiesShown is set if the report already
// has the stories of all broken runs.
func unexpectedRun(a *results.Assessment, storiesShown bool) string {
	var b strings.Builder
	fmt.Fprintf(&b, "NOT AS EXPECTED: %s\n", a.Key)
	if a.Error != "" {
		fmt.Fprintf(&b, "  error: %s\n", strings.ReplaceAll(a.Error, "\n", "\n  "))
	}
	for _, d := range a.Differences {
		fmt.Fprintf(&b, "  %s\n", d.Text)
	}
	if words := lockBug(a); words != "" {
		fmt.Fprintf(&b, "  %s\n", words)
	}
	if a.Verdict != nil {
		for _, reason := range a.Verdict.Reasons {
			fmt.Fprintf(&b, "  inconclusive: %s\n", reason)
		}
		if i := a.Verdict.MainFinding(); i >= 0 && a.Verdict.Findings[i].ID != checker.NoConclusion && !(storiesShown && a.Verdict.Outcome == checker.Violated) {
			fmt.Fprintf(&b, "  %s: %s\n", a.Verdict.Findings[i].ID, a.Verdict.Words(i))
		}
		writeTriesAround(&b, a.Verdict)
	}
	if a.Dir != "" {
		fmt.Fprintf(&b, "  evidence: %s\n", a.Dir)
	}
	if a.Repeat != "" {
		fmt.Fprintf(&b, "  repeat: %s\n", a.Repeat)
	}
	return b.String() + "\n"
}

// lockBug describes the first error of the user's lock (--lock) that a correct lock never makes. It
// returns "" if there is none, or if the story of the run begins with it.
func lockBug(a *results.Assessment) string {
	if a.Lock == "" || a.Verdict == nil {
		return ""
	}
	main := a.Verdict.MainFinding()
	for i, f := range a.Verdict.Findings {
		odd := func(d scenario.Difference) bool {
			return d.Kind == scenario.Safety && strings.HasPrefix(d.Text, f.ID+" was found")
		}
		if !f.LibraryFault() || !slices.ContainsFunc(a.Differences, odd) {
			continue
		}
		if main >= 0 && (i == main || a.Verdict.Findings[main].Follows == i+1) {
			return ""
		}
		words, _, _ := strings.Cut(f.Words, ". ")
		return words + "; a correct lock never does"
	}
	return ""
}

func summary(b *strings.Builder, as []*results.Assessment, dir string) {
	outcomes := map[checker.Outcome]int{}
	worlds := map[string]bool{}
	failed, surprising, doubted := 0, 0, 0
	standing := len(results.NotReplaced(as))
	for _, a := range as {
		worlds[a.World] = true
		switch {
		case a.Replaced:
		case a.Verdict == nil || a.Error != "":
			failed++
		case wedged(a) != "":
			outcomes[checker.Violated]++
		default:
			outcomes[a.Verdict.Outcome]++
		}
		if !a.AsExpected && !a.Replaced {
			surprising++
		}
		if a.Doubted() && !a.Replaced {
			doubted++
		}
	}
	fmt.Fprintf(b, "%s %s: %d safe, %d broken, %d inconclusive",
		count(standing, "run"), prose.Where(slices.Sorted(maps.Keys(worlds))...), outcomes[checker.Safe], outcomes[checker.Violated], outcomes[checker.Inconclusive])
	if failed > 0 {
		fmt.Fprintf(b, ", %d failed", failed)
	}
	switch {
	case surprising > 0:
		fmt.Fprintf(b, "; %d NOT as expected (marked !)", surprising)
	case doubted > 0:
		b.WriteString("; as expected, BUT")
	default:
		b.WriteString("; all as expected")
	}
	if doubted > 0 {
		fmt.Fprintf(b, ", %d NOT to be trusted (marked ?)", doubted)
	}
	b.WriteString(knownFaults(as))
	if n := len(as) - standing; n > 0 {
		fmt.Fprintf(b, "; %s repeated, because the machine disturbed them", plural.Either(n, "try", "tries"))
	}
	b.WriteString(".\n")
	if dir != "" {
		fmt.Fprintf(b, "results: %s\n", dir)
	}
}

// costlyFindings lists the findings of a run that did no damage, but caused extra or missing work.
func costlyFindings(a *results.Assessment) string {
	if a.Verdict == nil {
		return ""
	}
	what := tally(a.Verdict, func(f checker.Finding) bool { return checker.Cost(f.ID) || f.Contained && a.Guard == workload.None })
	if what == "" {
		return ""
	}
	return fmt.Sprintf("%s, guard %s: %s; two workers had the lock for %s ms, none for %s ms", a.Scenario, a.Guard, what,
		millis(a.Verdict.SeveralHolders), millis(a.Verdict.NoHolder))
}

var count = plural.Count[int]
