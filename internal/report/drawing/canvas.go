// Package drawing draws the timeline of a run, and the latency of its operations, as SVG text.
// Equal input produces equal text. The page must include the style sheet CSS. The drawings need no
// scripts or external files.
package drawing

import (
	_ "embed"
	"fmt"
	"html"
	"strings"

	"lockchaos/internal/text/clean"
)

// CSS is the style sheet of the drawings, with a light and a dark theme.
//
//go:embed drawing.css
var CSS string

// canvas collects the text of an SVG drawing.
type canvas struct {
	strings.Builder
}

// tag writes an element without content. attrs holds names and values in turn.
func (c *canvas) tag(name string, attrs ...any) {
	c.open(name, attrs...)
	c.WriteString("/>\n")
}

func (c *canvas) open(name string, attrs ...any) {
	c.WriteString("<" + name)
	for i := 0; i < len(attrs); i += 2 {
		v := ""
		switch x := attrs[i+1].(type) {
		case float64:
			v = px(x)
		default:
			v = html.EscapeString(fmt.Sprint(x))
		}
		if v != "" {
			fmt.Fprintf(c, ` %s="%s"`, attrs[i], v)
		}
	}
}

// titled writes an element with a tooltip.
func (c *canvas) titled(title, name string, attrs ...any) {
	c.open(name, attrs...)
	fmt.Fprintf(c, "><title>%s</title></%s>\n", safe(title, 300), name)
}

// maxLetters is the maximum length of a text in a drawing, in characters.
const maxLetters = 60

func (c *canvas) text(x, y float64, class, words string) {
	fmt.Fprintf(c, "<text x=\"%s\" y=\"%s\" class=\"%s\">%s</text>\n", px(x), px(y), class, safe(words, maxLetters))
}

// textWidth estimates the width of a text in pixels.
func textWidth(s string) float64 { return 6.4 * float64(len([]rune(s))) }

// safe escapes and shortens external text for SVG.
func safe(words string, most int) string { return html.EscapeString(clean.Line(words, most)) }
