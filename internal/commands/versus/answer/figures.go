package answer

import (
	_ "embed"
	"html/template"
	"strings"
	"sync"

	"lockchaos/internal/report/document"
)

// This file turns the sketches and the charts into figures.

//go:embed figures.tmpl
var figuresSource string

var figures = sync.OnceValue(func() *template.Template { return template.Must(template.New("").Parse(figuresSource)) })

const figuresCSS = `.sketch{font-size:10px;fill:var(--fg)}.sketch rect{fill:#e9a23b;opacity:.3}.sketch .soft{fill:var(--soft)}.sketch g.violated,.sketch g.safe{fill:currentColor}` +
	`.sketch g.safe{font-weight:700}.axis{stroke:var(--line)}.grants{stroke:var(--link)}.hold{stroke:var(--link);stroke-width:7}.arrow{stroke:currentColor;fill:none}`

func svg(name string, data any) string {
	var b strings.Builder
	if err := figures().ExecuteTemplate(&b, name, data); err != nil {
		panic(err) // cannot happen: the template fits its data, and a Builder takes everything
	}
	return b.String()
}

// details returns empty ones for a nil example.
func (x *example) details() document.Details {
	if x == nil {
		return document.Details{}
	}
	f := document.Figure{Caption: "These are two recorded runs. Time runs down. A bar means that the client works as the holder."}
	for _, s := range x.Sketches {
		f.Pictures = append(f.Pictures, document.Picture{Title: s.Title, SVG: svg("sketch", s), Caption: s.Result.Text + ": " + s.Result.Detail + "."})
	}
	return document.Details{From: document.Page, Summary: "One failure of " + x.Title, Blocks: []document.Block{f}}
}

func chartsFigure(all []chart) document.Figure {
	f := document.Figure{Caption: "Each stroke is a grant under steady traffic. The fault is shaded."}
	for _, c := range all {
		f.Pictures = append(f.Pictures, document.Picture{Title: c.Title, SVG: svg("chart", c)})
	}
	return f
}
