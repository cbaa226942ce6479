package clock

import (
	"os"
	"path/filepath"
	"testing"
)

func TestFindFaketime(t *testing.T) {
	program, err := os.Executable() // the test binary stands for a library that was built for this machine
	if err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{"usr/lib/x86_64-linux-gnu", "usr/lib64"} {
		root := t.TempDir()
		lib := filepath.Join(root, dir, "faketime/libfaketimeMT.so.1")
		libc := filepath.Join(root, dir, "libc.so.6")
		if err := os.MkdirAll(filepath.Dir(lib), 0o755); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{lib, libc} {
			if err := os.Symlink(program, name); err != nil {
				t.Fatal(err)
			}
		}
		if got := findFaketime(root); got != (Method{Lib: lib, libc: libc}) {
			t.Errorf("%s: %+v", dir, got)
		}
	}
}
