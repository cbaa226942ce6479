package clock

import (
	"os"
	"path/filepath"
	"testing"

	"lockchaos/internal/testkit/testtier"
)

func TestMethodFor(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Faketime)
	for script, works := range map[string]bool{
		`exec redis-server "$@"`: true,
		// This server shows the faked time of its start, but follows a change only much later.
		`unset FAKETIME_NO_CACHE; FAKETIME_CACHE_DURATION=600 exec redis-server "$@"`: false,
		`LD_PRELOAD= exec redis-server "$@"`:                                          false,
		`date "+ %Y "; kill -SEGV $$`:                                                 false,
	} {
		program := filepath.Join(t.TempDir(), "server")
		if err := os.WriteFile(program, []byte("#!/bin/sh\n"+script), 0o700); err != nil {
			t.Fatal(err)
		}
		t.Setenv(Variable, "")
		if method, err := MethodFor(program, t.TempDir()); err != nil || (method.String() != ByShift) != works {
			t.Errorf("%s: %v, want libfaketime: %t", script, err, works)
		}
		t.Setenv(Variable, ByFaketime)
		if _, err := MethodFor(program, t.TempDir()); (err == nil) != works {
			t.Errorf("%s, with libfaketime demanded: %v", script, err)
		}
	}
}
