package redact

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
)

// This file saves the values that a lock has sent, because a later call may have another environment.

// SentFile lies in the folder of a result. It has no text that the other files of the result lack. File refuses its
// format, so it is never shared.
const SentFile = "sent-values.private"

// keeper has the path of SentFile, or "".
type keeper string

// add ignores an error, because the run that fails to write its history reports the same one.
func (k keeper) add(s sighting) {
	if k == "" {
		return
	}
	if f, err := os.OpenFile(string(k), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644); err == nil {
		_ = json.NewEncoder(f).Encode(s)
		_ = f.Close()
	}
}

// KeepIn saves each value that this process has seen or will see in the texts of a lock, in the folder of a result.
func KeepIn(dir string) {
	sighted.Lock()
	defer sighted.Unlock()
	sighted.keeper = keeper(filepath.Join(dir, SentFile))
	for s := range sighted.all {
		sighted.keeper.add(s)
	}
}

// Recall learns the content of a SentFile. It skips a damaged line.
func Recall(file []byte) {
	for line := range bytes.Lines(file) {
		var s sighting
		if json.Unmarshal(line, &s) != nil || len(s.Text) < shortestSent || placeholderAt(placeholderOf(s.Label), 0) != len(placeholderOf(s.Label)) {
			continue
		}
		addForms(ofSavedResult, form{s.Text, s.Label})
		sighted.Lock()
		note(s)
		sighted.Unlock()
	}
}
