package oracle

import (
	"encoding/json"
	"fmt"
	"html"
	"io"
	"strings"

	"github.com/anishathalye/porcupine"
)

// This file writes Porcupine's page so that a new reader can understand it. Porcupine has no options for a heading,
// a key or the names of its rows.

// frame has the texts around a picture.
type frame struct {
	Heading string
	// Caption stands below the picture, and may be "".
	Caption string
	// Rows names the rows, from the top.
	Rows []string
}

// above replaces the legend of Porcupine, which stays in the page because its script needs it.
const above = `<style>#legend{display:none}#canvas{margin-top:0;overflow-x:auto}h1{font-size:22px}h1,p,ul{max-width:48em;margin:12px 8px;line-height:1.4}
ul{padding:0;list-style:none}li i{display:inline-block;width:12px;height:12px;margin-right:8px}</style>
<h1>%s</h1>
<ul>
<li><i style="background:#42d1f5"></i>A call of a worker, from its start to its reply. Time runs from left to right, and is not to scale.</li>
<li><i style="background:rgba(0,0,0,.5)"></i>A valid linearization point (LP): the instant at which the call can have taken effect. The line joins them in a legal order.</li>
<li><i style="background:rgba(255,0,0,.5)"></i>An invalid linearization point: this call would have to come next, and would break the rule.</li>
</ul>
<div id="canvas">`

// rowNames replaces the numbers of the rows, which are the first texts of the drawing.
const rowNames = `<script>%s.forEach((name, row) => { document.querySelectorAll('#canvas text')[row].textContent = name })</script></body>`

// Write writes the page of a check.
func (f frame) Write(w io.Writer, m porcupine.Model, info porcupine.LinearizationInfo) error {
	var page strings.Builder
	if err := porcupine.Visualize(m, info, &page); err != nil {
		return fmt.Errorf("draw Porcupine's picture: %w", err)
	}
	names, err := json.Marshal(f.Rows) // it escapes HTML
	if err != nil {
		return err
	}
	heading := html.EscapeString(f.Heading)
	_, err = strings.NewReplacer(
		"<title>Porcupine</title>", "<title>"+heading+"</title>",
		`<div id="canvas">`, fmt.Sprintf(above, heading),
		`<div id="calc">`, "<p>"+html.EscapeString(f.Caption)+`</p><div id="calc">`,
		"</body>", fmt.Sprintf(rowNames, names),
	).WriteString(w, page.String())
	return err
}
