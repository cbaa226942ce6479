package document

import (
	_ "embed"
	"fmt"
	"html"
	"io"
	"net/url"
	"strings"

	"lockchaos/internal/text/prose"
	"lockchaos/internal/text/redact"
)

// BaseCSS has the colours and fonts of each page of chaos.
//
//go:embed base.css
var BaseCSS string

// BlockCSS has the classes of the blocks.
//
//go:embed blocks.css
var BlockCSS string

const shell = `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>lockchaos: %s</title><style>%s</style></head><body>
<h1 id="top">%[1]s</h1>
%[3]s</body></html>
`

// HTML writes one file that needs no other file and no script.
func (d Document) HTML(w io.Writer) error {
	d = redact.Value(d)
	_, err := fmt.Fprintf(w, shell, safe(d.Title), BaseCSS+BlockCSS+d.CSS, fragment(d.Blocks, d.IsAlone))
	return err
}

// Fragment returns blocks for a page that includes BaseCSS and BlockCSS.
func Fragment(blocks ...Block) string { return fragment(redact.Value(blocks), false) }

func fragment(blocks []Block, isAlone bool) string {
	blocks = shown(blocks, Page)
	p := &page{targets: map[string]bool{}, linked: map[string]bool{}, isAlone: isAlone}
	p.findTargets(blocks)
	p.blocks(blocks, 2)
	return `<div class="doc">` + p.String() + "</div>\n"
}

// page collects HTML. targets has each ID of the document, and linked those to which an earlier link leads.
type page struct {
	strings.Builder
	targets, linked map[string]bool
	isAlone         bool
}

func (p *page) findTargets(all []Block) {
	for _, b := range all {
		if d, ok := b.(Details); ok {
			p.targets[d.ID] = d.ID != ""
			p.findTargets(d.Blocks)
		}
	}
}

func safe(text string) string { return html.EscapeString(plain(text)) }

func withCode(text string, hasCode bool) string {
	return spans(text, hasCode, safe, func(code string) string { return "<code>" + safe(code) + "</code>" })
}

// element returns nothing for an empty content, which is HTML already.
func element(name, class, content string) string {
	switch class = strings.TrimSpace(class); {
	case content == "":
		return ""
	case class == "":
		return fmt.Sprintf("<%s>%s</%[1]s>", name, content)
	}
	return fmt.Sprintf(`<%s class="%s">%s</%[1]s>`, name, safe(class), content)
}

// link gives the first link to an ID an anchor, to which the reader returns from there.
func (p *page) link(id, content string) string {
	if strings.HasPrefix(id, "./") && !p.isAlone {
		return `<a href="` + safe((&url.URL{Path: id}).EscapedPath()) + `">` + content + "</a>"
	}
	if !p.targets[id] {
		return content
	}
	anchor := ""
	if !p.linked[id] {
		anchor = ` id="from-` + safe(id) + `"`
	}
	p.linked[id] = true
	return `<a` + anchor + ` href="#` + safe(id) + `">` + content + "</a>"
}

var styles = map[Style]string{Key: "key", Aside: "aside"}

func (p *page) blocks(all []Block, level int) {
	for _, b := range all {
		switch b := b.(type) {
		case Paragraph:
			lead := element("b", "tag "+string(b.Tone), safe(b.Lead))
			if lead != "" {
				lead, b.Tone = lead+" ", ""
			}
			p.WriteString(element("p", styles[b.Style]+" "+string(b.Tone), lead+p.link(b.Link, withCode(b.Text, b.HasCode))))
		case Listing:
			p.WriteString(element("pre", "", html.EscapeString(harmless(b.Text))))
		case List:
			p.list(b)
		case Code:
			if b.Label != "" {
				p.WriteString(element("p", "label", safe(prose.Capital(b.Label))+":"))
			}
			p.WriteString(element("pre", "", safe(b.Text)))
		case Table:
			p.table(b)
		case Figure:
			p.figure(b)
		case Details:
			p.details(b, level)
		}
		p.WriteByte('\n')
	}
}

func (p *page) list(l List) {
	var items strings.Builder
	for _, item := range l.Items {
		parts := ""
		for _, part := range item.Parts {
			parts += element("li", "", withCode(part, l.HasCode))
		}
		items.WriteString(element("li", "", p.link(item.Link, withCode(item.Text, l.HasCode))+element("ul", "", parts)) + "\n")
	}
	name := "ul"
	if l.IsNumbered {
		name = "ol"
	}
	p.WriteString(element("div", styles[l.Style], element("p", "label", safe(l.Title))+element(name, "", items.String())))
}

// On a phone, a row has its label above its cells, with some cells in a line. A wider table scrolls.
const (
	cellsInALine = 3
	mostStacked  = 6
)

func (p *page) table(t Table) {
	class := fmt.Sprint("stacked of", min(len(t.Columns), cellsInALine))
	if t.HasProse {
		class = "stacked prose"
	} else if len(t.Columns) > mostStacked {
		class = "broad"
	}
	fmt.Fprintf(p, `<div class="scroll"><table class="%s"><thead><tr><th>%s</th>`, class, safe(t.Corner))
	for _, c := range t.Columns {
		p.WriteString(`<th scope="col">` + safe(c.Name) + small(c.Variant) + "</th>")
	}
	p.WriteString("</tr></thead>\n")
	for _, rows := range t.Groups {
		p.WriteString("<tbody>")
		for _, r := range rows {
			p.row(t, r)
		}
		p.WriteString("</tbody>")
	}
	p.WriteString("</table></div>")
}

func small(text string) string {
	if text == "" {
		return ""
	}
	return " " + element("small", "", safe(text))
}

func (p *page) row(t Table, r Row) {
	if r.Cells == nil {
		fmt.Fprintf(p, "<tr class=\"head\"><th class=\"in%d\" colspan=\"%d\">%s</th></tr>\n", r.Indent, 1+len(t.Columns), safe(r.Label))
		return
	}
	fmt.Fprintf(p, `<tr><th scope="row" class="in%d">%s%s</th>`, r.Indent, safe(r.Label), small(r.About))
	for i, column := range t.Columns {
		c, class := r.cell(i), ""
		if c.Tone != "" {
			class = "tag " + string(c.Tone)
		}
		fmt.Fprintf(p, `<td data-name="%s">%s%s</td>`, safe(column.Name), p.link(c.Link, element("span", class, safe(c.Text+c.mark()))), small(c.Detail))
	}
	p.WriteString("</tr>\n")
}

func (p *page) figure(f Figure) {
	pictures, class := "", fmt.Sprint("pictures of", min(len(f.Pictures), cellsInALine))
	if f.IsWide {
		class = "scroll wide"
	}
	for _, x := range f.Pictures {
		pictures += element("div", "", element("p", "label", safe(x.Title))+x.SVG)
	}
	p.WriteString(element("figure", "", element("div", class, pictures)+element("figcaption", "", safe(f.Caption))))
}

func (p *page) details(d Details, level int) {
	attributes := ""
	if d.ID != "" {
		attributes = ` id="` + safe(d.ID) + `"`
	}
	if d.Class != "" {
		attributes += ` class="` + safe(d.Class) + `"`
	}
	if d.IsFolded { // a link opens them, because its target lies inside
		p.WriteString("<details>" + element("summary", "", safe(d.Summary)) + "<section" + attributes + ">\n")
	} else {
		p.WriteString("<section" + attributes + ">" + element(fmt.Sprint("h", level), "", safe(d.Summary)) + "\n")
	}
	p.blocks(d.Blocks, level+1)
	if p.linked[d.ID] {
		p.WriteString(`<p class="back"><a href="#from-` + safe(d.ID) + `">Back</a></p>`)
	}
	p.WriteString("</section>")
	if d.IsFolded {
		p.WriteString("</details>")
	}
}
