package libraries

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCacheNoticesAnotherRuntime(t *testing.T) {
	bin := t.TempDir()
	t.Setenv("PATH", bin)
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	h, err := Choose("redis-py", nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv(h.runtimeVariable(), "")
	python := func(version string) string {
		return `case "$*" in *version_info*) echo ` + version + `;; -c*) echo $0;; esac`
	}
	for i, step := range []struct {
		script   string
		installs bool
	}{{python("3.11"), true}, {python("3.11"), false}, {python("3.13"), true}, {python("3.11"), false}, {"exit 1", false}} {
		if err := os.WriteFile(filepath.Join(bin, "python3"), []byte("#!/bin/sh\n"+step.script+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
		var log strings.Builder
		if err := h.Install(t.Context(), &log); err != nil || strings.Contains(log.String(), "installing") != step.installs {
			t.Errorf("step %d: %v, %q", i, err, &log)
		}
	}
}
