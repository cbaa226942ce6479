package history_test

import (
	"os"
	"path/filepath"
	"testing"

	"lockchaos/internal/history"
)

// A packed history has the same events as its text. If the file is cut off, the events before the
// cut can still be read.
func TestPack(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.jsonl")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	r, err := history.NewRecorder(f, history.Header{TTL: 1})
	if err != nil {
		t.Fatal(err)
	}
	for range 5000 {
		r.Add(history.Event{Kind: history.Note, Text: "x"})
	}
	r.Add(history.Event{Kind: history.End})
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	f.Close()
	if err := history.Pack(path); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(path); !os.IsNotExist(err) {
		t.Errorf("the unpacked file still exists: %v", err)
	}
	path += history.Packed
	h, err := history.Open(path)
	if err != nil || !h.Complete || len(h.Events) != 5001 {
		t.Fatalf("%v, %d events", err, len(h.Events))
	}
	if head, err := history.OpenHeader(path); err != nil || head.TTL != 1 {
		t.Errorf("%v, %v", head, err)
	}
	info, err := os.Stat(path)
	if err != nil || info.Size() > 100_000 {
		t.Fatalf("%v, %v", info, err)
	}
	if err := os.Truncate(path, info.Size()/2); err != nil {
		t.Fatal(err)
	}
	if h, err = history.Open(path); err != nil || h.Complete || len(h.Events) < 1000 {
		t.Errorf("half of the file: %v", err)
	}
}
