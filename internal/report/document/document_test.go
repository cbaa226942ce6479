package document

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"lockchaos/internal/testkit/golden"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/internal/text/clean"
)

// sample has each kind of block. Each of its texts ends with the argument.
func sample(end string) Document {
	row := func(label string, cells ...Cell) Row { return Row{Indent: 1, Label: label + end, Cells: cells} }
	broke := Cell{Text: "broke" + end, Tone: Bad, Link: "why"}
	return Document{Title: "Title" + end, Blocks: []Block{
		Paragraph{Text: "Guard the data with a version number that each write checks." + end, Style: Key, Private: "/home" + end},
		Table{Corner: "What happened" + end, Columns: []Column{{Name: "one Redis" + end}, {Name: "Redlock" + end, Variant: "plain" + end}}, Groups: [][]Row{{
			row("a label that is much too long for the room that it has", broke, Cell{Text: "down" + end, Detail: "for 2 s" + end, Link: "nowhere"}),
		}, {{Label: "Did it stay right?" + end}, row("alone", broke, broke)}}},
		List{Title: "Steps" + end, IsNumbered: true, HasCode: true, Items: []Item{{Text: "First, and before anything else, run `CONFIG SET appendonly yes`." + end, Parts: []string{"A part." + end}}}},
		Code{Label: "repeat", Text: "chaos hammer --seed 1" + end},
		Details{From: Comment, Summary: "Versions" + end, Blocks: Paragraphs(Aside, "- Redis 7."+end, "")},
		Details{From: Full, Summary: "Only pictures", Blocks: []Block{Figure{Pictures: []Picture{{Title: end, SVG: "<svg></svg>"}}, Caption: end}}},
		Details{From: Full, Summary: "Why" + end, ID: "why", IsFolded: true, Blocks: []Block{
			Table{Columns: []Column{{Name: "before" + end}}, Groups: [][]Row{{row("single", Cell{Text: "safe" + end})}}, HasProse: true},
		}},
		Details{Summary: "Empty", Blocks: []Block{List{Title: "Nothing"}, Code{Label: "page"}, Table{}}},
	}}
}

func written(t *testing.T, d Document, format string) string {
	t.Helper()
	var b strings.Builder
	if err := d.Write(&b, format, 56); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestEachFormat(t *testing.T) {
	var all string
	for _, format := range []string{"terminal", "verbose", "comment", "markdown"} {
		all += "=== " + format + "\n" + written(t, sample(""), format)
	}
	golden.Check(t, "testdata/formats.golden", all+"=== html\n"+Fragment(sample("").Blocks...))
}

func TestTextStaysText(t *testing.T) {
	d := sample(` <img src=x> "[a](b)" @you | \x1b` + "\x1b[2J\n# x")
	for format, markup := range map[string]string{"verbose": `\x1b`, "markdown": `<img|[^\\]\[a]|@you|\x1b|\n# x`, "html": `<img|"\[a|\x1b`} {
		text := written(t, d, format)
		if found := regexp.MustCompile(markup).FindString(text); found != "" || !strings.Contains(text, "img src=x") {
			t.Errorf("the format %s has %q:\n%s", format, found, text)
		}
	}
}

func TestLongMarkdownEndsAfterAWholeLine(t *testing.T) {
	var items []string
	for i := range 5000 {
		items = append(items, fmt.Sprint("the sentence with the number ", i, " ends here."))
	}
	text := written(t, Document{Blocks: []Block{List{Items: Items(items...)}}}, "comment")
	if len(text) > MaxMarkdown || !regexp.MustCompile(`ends here.\n\n\*\d+ lines left out`).MatchString(text) {
		t.Errorf("%d bytes end with %q", len(text), text[len(text)-200:])
	}
}

func TestOnlyATerminalGetsColour(t *testing.T) {
	testtier.Needs(t, testtier.Linux)
	terminal, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	reader, pipe, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	defer pipe.Close()
	for _, x := range []struct {
		to            *os.File
		noColour, typ string
		want          bool
	}{{terminal, "", "xterm", true}, {terminal, "1", "xterm", false}, {terminal, "", "dumb", false}, {pipe, "", "xterm", false}} {
		t.Setenv("NO_COLOR", x.noColour)
		t.Setenv("TERM", x.typ)
		if got := colourful(clean.NewScreen(x.to)) != nil; got != x.want {
			t.Errorf("%s with NO_COLOR=%s and TERM=%s has colour: %v", x.to.Name(), x.noColour, x.typ, got)
		}
	}
	s := &screen{width: 56, hasColour: true}
	s.blocks(shown(sample("").Blocks, Screen), false)
	if without := regexp.MustCompile(`\x1b\[[0-9;]+m`).ReplaceAllString(s.String(), ""); without != written(t, sample(""), "terminal") || !strings.Contains(s.String(), "\x1b[1;31mbroke\x1b[0m") {
		t.Errorf("colour is missing, or moves the columns:\n%s", s.String())
	}
}

func TestAListingKeepsItsLinesAndStaysText(t *testing.T) {
	d := Document{Blocks: []Block{Listing{"  a  <b>\n```\n@all\x1b"}, Paragraph{Lead: "<i>", Text: "a file", Link: `./a b/"#.html`}}}
	for format, want := range map[string]string{
		"terminal": "  a  <b>\n```\n@all?\n\n<i>: a file\n",
		"markdown": "````\n  a  <b>\n```\n@all?\n````\n\n**&lt;i&gt;**: a file\n",
		"html":     "<pre>  a  &lt;b&gt;\n```\n@all?\n</pre>\n" + `<p><b class="tag">&lt;i&gt;</b> <a href="./a%20b/%22%23.html">a file</a></p>`,
	} {
		var b strings.Builder
		if err := d.Write(&b, format, 0); err != nil || !strings.Contains(b.String(), want) {
			t.Errorf("%s: %v\n%s", format, err, &b)
		}
	}
}
