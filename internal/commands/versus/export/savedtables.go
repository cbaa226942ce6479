package export

import (
	"strings"

	"lockchaos/internal/report/document"
)

// savedTable is a table as the releases up to 622013f7 have worded it.
type savedTable struct {
	Question string `json:"question"`
	About    string `json:"about"`
	Lines    []struct {
		Title string `json:"title"`
		About string `json:"about,omitempty"`
		Note  string `json:"note,omitempty"`
		Cells []struct {
			Text   string `json:"text"`
			Detail string `json:"detail,omitempty"`
			Page   string `json:"page,omitempty"`
			Note   string `json:"note,omitempty"`
		} `json:"cells"`
	} `json:"lines"`
}

// FurtherTables shows the saved tables that the counts lack: those of the outages, and of the fewest faults.
func (f *File) FurtherTables(columns []document.Column) (all []document.Block) {
	for _, saved := range f.Tables {
		if !strings.HasPrefix(saved.Question, "How ") {
			continue
		}
		var rows []document.Row
		for _, line := range saved.Lines {
			row := document.Row{Indent: 1, Label: line.Title, About: line.Note}
			for _, c := range line.Cells {
				row.Cells = append(row.Cells, document.Cell{Text: c.Text, Detail: c.Detail})
			}
			rows = append(rows, row)
		}
		grid := document.Table{Columns: columns, Groups: [][]document.Row{rows}}
		all = append(all, document.Details{Summary: saved.Question, Blocks: []document.Block{document.Paragraph{Text: saved.About, Style: document.Aside}, grid}})
	}
	return all
}
