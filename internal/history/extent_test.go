package history_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/history"
)

// The limits apply before the first line is parsed, and to the unpacked text.
func TestPackedFileIsLimited(t *testing.T) {
	for name, text := range map[string]string{
		"events": strings.Repeat("{}\n", 3_000_000),
		"values": strings.Repeat(strings.Repeat(",", 1000)+"\n", 28_000),
	} {
		path := filepath.Join(t.TempDir(), "history")
		if err := errors.Join(os.WriteFile(path, []byte(text), 0o644), history.Pack(path)); err != nil {
			t.Fatal(err)
		}
		_, err := history.Open(path + history.Packed)
		if e, ok := errors.AsType[*history.LineError](err); !ok || !strings.Contains(e.Error(), "2700000 events or 27000000 values") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
