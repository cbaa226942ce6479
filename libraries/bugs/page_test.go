package bugs

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/golden"
)

const pageHead = `# Bugs found

<!-- Made from libraries/*/bugs/ by "make names". -->

See the known bugs of published lock libraries by version, and repeat them. ~./chaos inventory .~ shows those of [your versions](app.md#versions-and-known-bugs).

~~~
./chaos run published     # tests the installed libraries on real servers, in 5 minutes on two processors
./chaos doctor            # shows how to install the missing ones
make record-test          # runs each command below, also on the fixed version
~~~

No lock with a timeout is safe if its holder is paused, a clock jumps, or a server loses its data: see [fencing](fencing.md). This page lists only bugs and limits that other libraries avoid.

The list has COUNTS.

* A bug is **known upstream** if the library has a fix or a report, and else **found here**. A library describes a **documented limit** itself. **Only if** names what must be true of your set-up. These judgements are model-labelled, from the source and the documentation of each library.
* **Seen** and **not seen** name versions that we ran. **Inferred** versions come from the source and the history of the library. If they have no beginning, we did not find one.
* **Unconfirmed** means that we saw a bug in a trial, but have no scenario or schedule that shows it.
* † marks a bug that [~explore~](search.md) finds without a scenario. The example locks ~my_lock~ in all five languages pass the same search.

Each title links to the file of the bug. It says why the bug happens, and can name the servers of our runs, how often it showed, and a proposed change.
`

const pageFoot = `
## Limits

* A library or a version without an entry can still have bugs. This list has only what we tested.
* A command can miss its moment on a very busy machine. Then repeat it. With 95 % confidence, 20 of 20 runs means 86 % to 100 %, 19 means 75 % to 100 %, and 18 means 68 % to 99 %.
* Without an API server of Kubernetes, ~chaos run published~ leaves out client-go, and says so. ~scripts/kube-apiserver.sh~ builds one in 10 minutes on two processors.

To add a library or a bug, see [architecture](architecture.md#add-a-known-bug).
`

func page(all []*Bug) string {
	var w strings.Builder
	backticks := strings.NewReplacer("~", "`")
	w.WriteString(strings.Replace(backticks.Replace(pageHead), "COUNTS", counts(all), 1))
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b *Bug) int {
		return cmp.Compare(strings.ToLower(a.Library.Title), strings.ToLower(b.Library.Title))
	})
	for i, b := range all {
		if i == 0 || all[i-1].Library.Name != b.Library.Name {
			fmt.Fprintf(&w, "\n## %s\n", b.Library.Title)
		}
		w.WriteString(entry(b))
	}
	return w.String() + backticks.Replace(pageFoot)
}

func entry(b *Bug) string {
	title := strings.ToUpper(b.Summary[:1]) + b.Summary[1:]
	if first, _, _ := strings.Cut(b.Summary, " "); strings.HasSuffix(first, ")") { // the name of a function
		title = b.Summary
	}
	mark := ""
	if b.Search || b.searchFinds() {
		mark = " †"
	}
	text := fmt.Sprintf("\n### [%s](../%s)%s\n\n", title, b.File, mark)
	facts := slices.Concat(kindFacts(b), versionFacts(b))
	if b.Workaround != "" {
		facts = append(facts, b.Workaround)
	}
	for _, r := range b.References {
		facts = append(facts, fmt.Sprintf("[%s](%s).", map[string]string{"FIX": "Fix", "REPORT": "Report", "INTRODUCED": "Origin", "WEB": "More"}[r.Type], r.URL))
	}
	text += strings.Join(facts, " ") + "\n"
	if command := b.Command(b.Seen()); command != nil {
		text += "\n`./chaos " + strings.Join(command, " ") + "`\n"
	}
	return text
}

func list(items []string) string {
	if n := len(items) - 1; n > 0 {
		return strings.Join(items[:n], ", ") + " and " + items[n]
	}
	return items[0]
}

func isUpstream(b *Bug) bool {
	for _, r := range b.References {
		if r.Type == "FIX" || r.Type == "REPORT" {
			return true
		}
	}
	return b.Fixed() != nil
}

// counts tells our own finds apart from those of others.
func counts(all []*Bug) string {
	var upstream, ours, lateGrants, limits int
	for _, b := range all {
		switch {
		case b.IsLimit():
			limits++
		case isUpstream(b):
			upstream++
		default:
			ours++
			if strings.HasSuffix(b.Name(), "late-grant") {
				lateGrants++
			}
		}
	}
	const words = "%d bugs that we repeated from upstream fixes and reports, %d that we found and no maintainer has confirmed, and %d documented limits. " +
		"Of our %[2]d, %[4]d are one behaviour: a grant that comes after its lease"
	return fmt.Sprintf(words, upstream, ours, limits, lateGrants)
}

func kindFacts(b *Bug) []string {
	facts := []string{"**Bug, found here.**"}
	if isUpstream(b) {
		facts = []string{"**Bug, known upstream.**"}
	}
	if b.IsLimit() {
		facts = []string{"**Documented limit.**", b.Documented}
	}
	if b.Condition != "" {
		facts = append(facts, "**Only if** "+b.Condition+".")
	}
	if len(b.Also) > 0 {
		facts = append(facts, "Kinds: "+list(append([]string{b.Form}, b.Also...))+".")
	}
	return facts
}

func versionFacts(b *Bug) (facts []string) {
	facts = append(facts, map[Evidence]string{Replay: "Seen", Program: "Seen with a small program", Unconfirmed: "**Unconfirmed.** Seen"}[b.Evidence]+
		" in "+cmp.Or(b.Server, list(b.Affected[0].Versions)))
	if len(b.Passes) > 0 {
		facts[0] += ", not in " + strings.ReplaceAll(list(b.Passes), b.Library.Name+"@", "")
	}
	facts[0] += "."
	var spans []string
	for _, r := range b.Affected[0].Ranges {
		for pair := range slices.Chunk(r.Events, 2) {
			var words []string
			if pair[0].Introduced != "0" {
				words = append(words, "since "+pair[0].Introduced)
			}
			if len(pair) == 2 {
				words = append(words, "before "+pair[1].version())
			}
			spans = append(spans, cmp.Or(strings.Join(words, ", "), "all versions"))
		}
	}
	if spans != nil {
		facts = append(facts, "Inferred: "+strings.Join(spans, "; ")+".")
	}
	if fixed := b.Fixed(); fixed != nil {
		facts = append(facts, "Fixed in "+list(fixed)+".")
	}
	return facts
}

func TestBugsPage(t *testing.T) {
	text := page(All())
	golden.Check(t, path.Join(repository, "docs/bugs.md"), text)
	if n := len(strings.Fields(text)); n > 400+70*len(All()) {
		t.Errorf("the page has %d words: move details of bugs to their notes", n)
	}
}

func TestReadmeCountsTheBugs(t *testing.T) {
	want := counts(All())
	if text, err := os.ReadFile(path.Join(repository, "README.md")); !strings.Contains(string(text), want) {
		t.Errorf("README.md does not say %q: %v", want, err)
	}
}
