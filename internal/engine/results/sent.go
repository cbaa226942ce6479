package results

import (
	"os"
	"path/filepath"
	"sync"

	"lockchaos/internal/text/input"
	"lockchaos/internal/text/redact"
)

// recalled has the size of each file that RecallSent has read. The file of a running test grows.
var recalled sync.Map

// RecallSent tells package redact which values the lock has sent in the result that contains dir.
func RecallSent(dir string) {
	const deepest = 6 // a run in a part of a suite
	dir = realPath(dir)
	for range deepest {
		file := filepath.Join(dir, redact.SentFile)
		if info, err := os.Lstat(file); err == nil {
			if size, _ := recalled.Load(file); size != info.Size() {
				text, _ := input.Result.ReadRegular(file) // without it, redact still knows the command and our environment
				redact.Recall(text)
				recalled.Store(file, info.Size())
			}
		}
		dir = filepath.Dir(dir)
	}
}
