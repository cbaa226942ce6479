package report

import (
	"encoding/json"
	"fmt"
	"io"
	"unicode/utf16"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/stats"
	"lockchaos/internal/text/redact"
)

// The name and version of the JSON format of a report. docs/report.schema.json describes it.
const (
	JSONFormat  = "lockchaos-report"
	JSONVersion = 1
)

type jsonReport struct {
	Format   string     `json:"format"`
	Version  int        `json:"version"`
	Headline string     `json:"headline"`
	Cells    []jsonCell `json:"cells"`
	Runs     []jsonRun  `json:"runs"`

	Result *results.Result `json:"result,omitempty"`
	// Year is where the file of a hammer has it, so that a script finds it there with and without --assume.
	Year any `json:"year,omitempty"`
}

type jsonCell struct {
	System  string `json:"system"`
	Guard   string `json:"guard"`
	Column  string `json:"column"`
	Outcome string `json:"outcome"`
	Answer  string `json:"answer"`
	// Violated is the share of violated trials among the trials with a clear result.
	Violated stats.Rate `json:"violated"`
	Unclear  int        `json:"unclear"`
	// Disturbed counts the tries that the machine disturbed. Anyway counts the disturbed tries that are
	// violated. Disturbed tries are not part of Violated.
	Disturbed  int  `json:"disturbed"`
	Anyway     int  `json:"violated_anyway"`
	AsExpected bool `json:"as_expected"`
}

type jsonRun struct {
	*results.Assessment
	Manifest *results.Manifest `json:"manifest"`
}

// JSON writes the report as JSON: the saved verdicts, the manifests, and the rate of
// violations of each cell.
func JSON(w io.Writer, d *Digest) error { return writeJSONReport(w, d.Headline, d.Result, d) }

// writeJSONReport lists the cells and the runs of each digest. result may be nil.
func writeJSONReport(w io.Writer, headline string, result *results.Result, digests ...*Digest) error {
	r := jsonReport{Format: JSONFormat, Version: JSONVersion, Headline: headline, Cells: []jsonCell{}, Runs: []jsonRun{}}
	for _, d := range digests {
		for _, c := range d.Cells {
			r.Cells = append(r.Cells, jsonCell{c.System, c.Guard, c.Column, c.Mark, c.answer(), c.Rate, c.Unclear, c.Disturbed, c.Anyway, !c.Unexpected})
		}
		for _, t := range d.Runs {
			r.Runs = append(r.Runs, jsonRun{t.Assessment, t.Manifest})
		}
	}
	if result != nil {
		r.Result = new(*result)
		r.Year, r.Result.Year = result.Year, nil
	}
	return WriteJSON(w, r)
}

// WriteJSON writes a value as redacted, indented JSON that is harmless for a terminal.
func WriteJSON(w io.Writer, v any) error {
	b, err := json.MarshalIndent(v, "", "  ")
	if err == nil {
		b, err = redact.File(".json", append(b, '\n'))
	}
	if err != nil {
		return err
	}
	_, err = w.Write(ascii(b))
	return err
}

// ascii escapes all non-ASCII characters in JSON, because some of them could control a terminal.
func ascii(b []byte) []byte {
	out := make([]byte, 0, len(b))
	for _, r := range string(b) {
		switch {
		case r < 0x7f:
			out = append(out, byte(r))
		case r > 0xffff:
			hi, lo := utf16.EncodeRune(r)
			out = fmt.Appendf(out, "\\u%04x\\u%04x", hi, lo)
		default:
			out = fmt.Appendf(out, "\\u%04x", r)
		}
	}
	return out
}
