package history

import (
	"fmt"
	"time"
)

// Judgeable reports whether the checker can judge the history. Version 1 lacks the record of the
// servers and the effects of the faults.
func (h Header) Judgeable() bool { return h.Version != 1 }

// parseVersion1 reads an event of version 1. A trace, a host's own report of a node's answer, becomes a
// Note.
func parseVersion1(line []byte, e *Event) error {
	old := struct {
		*Event
		Backed int           `json:"backed"`
		Took   time.Duration `json:"took"`
	}{Event: e}
	if err := strict(line, &old); err != nil {
		return err
	}
	if e.Kind == "trace" {
		e.Kind, e.Text = Note, fmt.Sprintf("trace after %s: %s", old.Took, e.Text)
	}
	return nil
}
