package redisserver

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestCheckPeers(t *testing.T) {
	for version, old := range map[string]bool{
		"Redis server v=6.2.6 sha=0": true, "Redis server v=7.0.15 sha=0": false, "Valkey server v=10.1.0 sha=0": false,
	} {
		program := filepath.Join(t.TempDir(), "server")
		if err := os.WriteFile(program, []byte("#!/bin/sh\necho "+version), 0o700); err != nil {
			t.Fatal(err)
		}
		t.Setenv(Variable, program)
		if err := CheckPeers(); errors.Is(err, ErrNoPeers) != old {
			t.Errorf("%s: %v", version, err)
		}
	}
}
