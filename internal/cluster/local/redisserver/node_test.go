package redisserver

import (
	"os"
	"path/filepath"
	"testing"
)

// Valkey is used if Redis is missing.
func TestFind(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	t.Setenv(Variable, "")
	for _, name := range []string{"valkey-server", "redis-server"} {
		want := filepath.Join(dir, name)
		if err := os.WriteFile(want, nil, 0o700); err != nil {
			t.Fatal(err)
		}
		if got, err := Find(); got != want {
			t.Errorf("got %q, %v, want %s", got, err, want)
		}
	}
}
