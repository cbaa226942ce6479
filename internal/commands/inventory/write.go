package inventory

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/report/document"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/redact"
)

// maxOpen limits how many locks without a purpose are listed.
const maxOpen = 10

const (
	importedTitle  = "imported, but no use found"
	importedAdvice = `Locks may be missing here. Name the function that takes them in the register: "- wrapper: NAME".`
)

// Risky returns the number of locks with a risk, and the number of locks with a risk that is not in
// the register. Without a register, both numbers are the same.
func (v *Inventory) Risky() (all, changed int) {
	for _, l := range v.Locks {
		if len(l.Risks) > 0 {
			all++
		}
		if slices.ContainsFunc(l.Risks, func(r Risk) bool { return r.New || v.Register == "" }) {
			changed++
		}
	}
	return all, changed
}

// section is a group of locks in the output.
type section struct {
	title, text string
	rows        []string
}

// summary returns the numbers of locks, risks and changes.
func (v *Inventory) summary() []string {
	files, wrappers, uses := map[string]bool{}, 0, 0
	for _, l := range v.Locks {
		files[l.File] = true
		if l.Callers > 0 {
			wrappers++
		} else if l.Via != "" {
			uses++
		}
	}
	risky, _ := v.Risky()
	lines := []string{fmt.Sprintf("%s in %s, %d risky.", plural.Count(len(v.Locks), "lock"), plural.Count(len(files), "file"), risky)}
	if uses > 0 {
		lines[0] += fmt.Sprintf(" This counts %s, and %s through a wrapper.", plural.Count(wrappers, "wrapper"), plural.Count(uses, "use"))
	}
	lines[0] += v.gapSummary()
	if len(v.Imported) > 0 {
		lines[0] += " A lock library is imported, but no use of it was found."
	}
	if v.Register != "" {
		changes := map[string]int{}
		for _, l := range v.Locks {
			changes[l.Change]++
		}
		lines = append(lines, fmt.Sprintf("Changes since the last update of %s: %d new, %d gone, %d with changed risks.", v.Register, changes["new"], len(v.Gone), changes["changed"]))
	}
	return lines
}

// sections groups the locks by risk, the worst first, and then those without a risk. With a
// register, it returns only the changes and the locks without a purpose.
func (v *Inventory) sections() []section {
	var all []section
	shown := func(l *Lock) bool { return v.Register == "" || l.Change != "" }
	for _, k := range Kinds {
		s := section{title: k.Title, text: k.Why + " " + k.Do}
		for _, l := range v.Locks {
			for _, r := range l.Risks {
				if r.Kind == k && (v.Register == "" || r.New) {
					s.rows = append(s.rows, l.row(r.Line))
				}
			}
		}
		all = append(all, s)
	}
	all = append(all, v.hintSections(shown)...)
	buggy := section{title: "check the library", text: "The code shows no risk, but the library has known bugs or limits, or may have them."}
	rest := section{title: "not tested", text: "The code shows no risk, but we have no result for this lock in this version. To test it: " + program.Name() + " app --twice -- YOUR_JOB"}
	open := section{title: "no purpose yet", text: "Set the key purpose to efficiency or correctness in " + v.Register + "."}
	for _, l := range v.Locks {
		switch {
		case !shown(l) || len(l.Risks)+len(l.hints) > 0:
		case l.release.sentence() != "":
			buggy.rows = append(buggy.rows, l.row(l.Line))
		default:
			rest.rows = append(rest.rows, l.row(l.Line))
		}
		if v.Register != "" && l.Purpose == "" && l.Change != "new" && l.Callers == 0 {
			open.rows = append(open.rows, l.row(l.Line))
		}
	}
	if n := len(open.rows) - maxOpen; n > 0 {
		open.rows = append(open.rows[:maxOpen], fmt.Sprintf("and %d more", n))
	}
	lost := section{title: "gone", text: "Remove these entries from " + v.Register + " if they do not come back."}
	for _, l := range v.Gone {
		lost.rows = append(lost.rows, l.row(0))
	}
	imported := section{title: importedTitle, text: importedAdvice}
	for _, l := range v.Imported {
		imported.rows = append(imported.rows, l.row(l.Line))
	}
	return append(all, buggy, imported, rest, lost, open)
}

// row describes a lock. line is the line of the lock or of its risk, or 0.
func (l *Lock) row(line int) string {
	place := l.File
	if line > 0 {
		place += ":" + strconv.Itoa(line)
	}
	library := l.Library
	if l.Via != "" {
		library += " via " + l.Via
	}
	if l.Callers > 0 {
		library += " (wrapper, " + plural.Count(l.Callers, "use") + ")"
	}
	facts := []string{library, l.release.version(), "", l.release.bugCount()}
	if l.ttl.text != "" {
		facts[2] = "TTL " + l.ttl.text
	}
	return place + ": " + strings.Join(lists.NonZero(facts...), ", ") + ": " + l.Code
}

// notes returns what was searched and skipped, and some advice.
func (v *Inventory) notes() []string {
	notes := []string{fmt.Sprintf("searched: %s, %s", plural.Count(v.Files, "file"), plural.Count(v.Lines, "line"))}
	var skipped []string
	for _, reason := range slices.Sorted(maps.Keys(v.Skipped)) {
		skipped = append(skipped, fmt.Sprintf("%s (%d)", reason, v.Skipped[reason]))
	}
	if len(skipped) > 0 {
		notes = append(notes, "skipped: "+strings.Join(skipped, ", "))
	}
	for _, problem := range v.unreadable {
		notes = append(notes, "no versions read from "+problem)
	}
	for _, name := range v.Wrappers {
		w := namedWrapper(name)
		if !slices.ContainsFunc(v.Locks, func(l *Lock) bool { return l.Via == w.name }) {
			notes = append(notes, "no use found of the wrapper "+name)
		}
	}
	if v.Unnamed > 0 {
		notes = append(notes, fmt.Sprintf("not counted: %s of SET NX, because no name or text nearby says lock, lease, leader or acquire", plural.Count(v.Unnamed, "use")))
	}
	if len(v.Locks) > 0 && v.Register == "" {
		notes = append(notes, "To note what each lock is for, and to see only changes next time, add: --register locks.yaml")
	}
	if len(v.Locks) > 0 {
		notes = append(notes, "Do you need the lock, and is it enough? "+program.Name()+" advise asks four questions.")
	}
	return notes
}

// itemsInABlock keeps each block below document.MaxMarkdown.
const itemsInABlock = 50

// Document returns the inventory for people.
func (v *Inventory) Document() document.Document {
	blocks := document.Paragraphs(document.Key, v.summary()...)
	add := func(title, text string, items []document.Item) {
		for part := range slices.Chunk(items, itemsInABlock) {
			blocks = append(blocks, document.Details{Summary: strings.ToUpper(title), Blocks: []document.Block{document.List{Title: text, Items: part}}})
			title, text = "", ""
		}
	}
	for _, s := range v.sections() {
		add(s.title, s.text, document.Items(s.rows...))
	}
	var releases []document.Item
	for _, r := range v.buggyReleases() {
		releases = append(releases, document.Item{Text: r.sentence(), Parts: cmp.Or(r.ifTaken, r).lines()})
	}
	add(knownBugs.Title, bugsLegend, releases)
	return document.Document{Title: "Locks", Blocks: append(blocks, document.Paragraphs(document.Aside, v.notes()...)...)}
}

// Markdown writes the document block by block. As a whole, a long one would be cut, and no page has the rest.
func (v *Inventory) Markdown(w io.Writer) (err error) {
	d := v.Document()
	for _, b := range d.Blocks {
		err = errors.Join(err, document.Document{Title: d.Title, Blocks: []document.Block{b}}.Markdown(w, document.Full))
		d.Title = ""
		fmt.Fprintln(w)
	}
	return err
}

// CSV writes one line for each lock and risk. Locks without a risk have a line, too.
func (v *Inventory) CSV(out io.Writer) error {
	w := csv.NewWriter(out)
	lines := [][]string{{"file", "line", "function", "library", "code", "risk", "why", "todo", "purpose", "fence", "change"}}
	lines[0] = append(lines[0], factColumns...)
	for _, l := range slices.Concat(v.Locks, v.Gone) {
		risks := l.remarks()
		if len(risks) == 0 {
			risks = []Risk{{Kind: &Kind{}, Line: l.Line}}
		}
		for _, r := range risks {
			lines = append(lines, append([]string{l.File, strconv.Itoa(r.Line), l.Function, l.Library, l.Code, r.ID, r.Why, r.Do, l.Purpose, l.Fence, l.Change}, l.factCells()...))
		}
	}
	for _, l := range v.Imported {
		lines = append(lines, append([]string{l.File, strconv.Itoa(l.Line), "", l.Library, l.Code, "", importedTitle, importedAdvice, "", "", ""}, l.factCells()...))
	}
	lines = redact.Value(lines)
	for _, line := range lines {
		for i, cell := range line {
			if cell != "" && strings.IndexByte("=+-@", cell[0]) >= 0 {
				line[i] = "'" + cell // otherwise a spreadsheet would run the cell as a formula
			}
		}
	}
	return w.WriteAll(lines)
}
