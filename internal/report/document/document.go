// Package document holds an answer as one value, and renders it for a terminal, as Markdown and as a page. The
// renderers own all redaction, wrapping, escaping and colour, so each text of a block is plain, and may come from a user.
package document

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"lockchaos/internal/text/clean"
)

// Document is a whole answer. A terminal does not show its Title.
type Document struct {
	Title  string
	Blocks []Block
	// CSS has the classes that its figures need.
	CSS string
	// IsAlone is set if the page does not lie beside the files to which it would link.
	IsAlone bool
}

// Write writes the format terminal, verbose, comment, markdown or html. width is that of Terminal.
func (d Document) Write(w io.Writer, format string, width int) error {
	switch format {
	case "terminal":
		return d.Terminal(w, Screen, width)
	case "verbose":
		return d.Terminal(w, Full, width)
	case "comment":
		return d.Markdown(w, Comment)
	case "markdown":
		return d.Markdown(w, Full)
	case "html":
		return d.HTML(w)
	}
	return fmt.Errorf("unknown format %q", format)
}

// Block is one part of a document. A renderer leaves out each empty one.
type Block interface{ isEmpty() bool }

// Depth says how much of a document a format shows. Each depth includes those before it.
type Depth int

// The depths.
const (
	Screen  Depth = iota // a terminal
	Comment              // a pull request
	Full                 // a verbose terminal, or a Markdown file
	Page
)

// Tone is the colour of an outcome, and its class on a page.
type Tone string

// The tones.
const (
	Good    Tone = "safe"
	Costly  Tone = "costly"
	Bad     Tone = "violated"
	Unclear Tone = "inconclusive"
)

// Style says how much a text matters.
type Style int

// The styles.
const (
	Usual Style = iota
	Key         // a decision
	Aside       // a legend or a limit
)

// Paragraph is prose.
type Paragraph struct {
	Text  string
	Style Style
	Tone  Tone
	// Lead stands before the text, such as an outcome. A page gives the Tone only to the lead.
	Lead string
	// Link is the ID of some Details, or a file whose path begins with "./". Each Link to a missing ID is left out.
	Link string
	// Private follows the text only in a terminal, because it may name a path or an address.
	Private string
	// HasCode is set if backticks in the text enclose code.
	HasCode bool
}

// List has items below an optional title.
type List struct {
	Title      string
	Items      []Item
	IsNumbered bool
	// Style and HasCode are as in Paragraph.
	Style   Style
	HasCode bool
}

// Item is an entry of a list. Parts are a list within it.
type Item struct {
	Text, Link string
	Parts      []string
}

// Code is a line that the reader copies. Without a label, it belongs to the block before it.
type Code struct{ Label, Text string }

// Listing is text whose lines and spaces stay as they are, such as a trace.
type Listing struct{ Text string }

// Table has a label and a cell for each column in each row.
type Table struct {
	Corner  string
	Columns []Column
	Groups  [][]Row
	// HasProse is set if the cells are sentences. A terminal and a phone then give each its own line.
	HasProse bool
}

// Column names a column. Variant stands below the name.
type Column struct{ Name, Variant string }

// Row without cells is a heading within its table. A terminal does not show About.
type Row struct {
	Indent       int
	Label, About string
	Cells        []Cell
}

// Cell is one answer, with the Mark of a footnote beside it. A terminal does not show Detail.
type Cell struct {
	Text, Mark, Detail string
	Tone               Tone
	Link               string
}

// Figure has pictures side by side. Only a page shows it.
type Figure struct {
	Pictures []Picture
	Caption  string
	// IsWide is set if the pictures scroll on a small screen, and do not shrink.
	IsWide bool
}

// Picture has an SVG element or other markup, in which the caller has escaped each text.
type Picture struct{ Title, SVG string }

// Details are blocks that the formats show from a depth on. Summary is their heading, or "".
type Details struct {
	From        Depth
	Summary, ID string
	Blocks      []Block
	// IsFolded is set if a page hides the blocks until the reader asks for them. A print has them all.
	IsFolded bool
	// IsTight is set if a terminal leaves no empty line between the blocks.
	IsTight bool
	// Class names a style of the document's CSS. With it, a page keeps the blocks together even without a summary.
	Class string
}

func (p Paragraph) isEmpty() bool { return p.Text == "" }
func (l List) isEmpty() bool      { return len(l.Items) == 0 }
func (c Code) isEmpty() bool      { return c.Text == "" }
func (l Listing) isEmpty() bool   { return l.Text == "" }
func (t Table) isEmpty() bool     { return len(t.rows()) == 0 }
func (f Figure) isEmpty() bool    { return len(f.Pictures) == 0 }
func (d Details) isEmpty() bool   { return len(d.Blocks) == 0 }

// harmless returns the text of a listing without control characters, and with a line break at its end.
func harmless(listing string) (text string) {
	for line := range strings.Lines(strings.ReplaceAll(listing, "\r", "")) {
		text += plain(strings.TrimSuffix(line, "\n")) + "\n"
	}
	return text
}

func (t Table) rows() []Row { return slices.Concat(t.Groups...) }

func (r Row) cell(column int) Cell {
	if column < len(r.Cells) {
		return r.Cells[column]
	}
	return Cell{}
}

// Paragraphs returns a paragraph for each text that is not empty.
func Paragraphs(style Style, texts ...string) (all []Block) {
	for _, text := range texts {
		if text != "" {
			all = append(all, Paragraph{Text: text, Style: style})
		}
	}
	return all
}

// Items returns an item for each text that is not empty.
func Items(texts ...string) (all []Item) {
	for _, text := range texts {
		if text != "" {
			all = append(all, Item{Text: text})
		}
	}
	return all
}

// shown returns the blocks that a depth has. Details that only set a depth give way to their blocks.
func shown(blocks []Block, depth Depth) (all []Block) {
	for _, b := range blocks {
		_, isFigure := b.(Figure)
		d, isDetails := b.(Details)
		if isDetails {
			d.Blocks = shown(d.Blocks, depth)
			b = d
		}
		switch {
		case b.isEmpty(), isFigure && depth < Page, d.From > depth:
		case isDetails && d.Summary == "" && !d.IsTight && (d.Class == "" || depth < Page):
			all = append(all, d.Blocks...)
		default:
			all = append(all, b)
		}
	}
	return all
}

// The most characters of a text, and of the name of a row or a column.
const (
	longestText = 2000
	longestName = 400
)

func plain(text string) string { return clean.Line(text, longestText) }

// spans passes the prose of a text to one function, and its code to another.
func spans(text string, hasCode bool, prose, code func(string) string) string {
	if !hasCode {
		return prose(plain(text))
	}
	parts := strings.Split(plain(text), "`")
	for i, part := range parts {
		switch {
		case i%2 == 0:
			parts[i] = prose(part)
		case i+1 < len(parts):
			parts[i] = code(part)
		default: // no backtick closes it
			parts[i] = prose("`" + part)
		}
	}
	return strings.Join(parts, "")
}
