// Package repo tells tests where the files of the repository are. Its own tests check the repository as a whole: its
// layers, its packages for Debian and Go, its CI examples and its Makefile.
package repo

import (
	"os"
	"path/filepath"
)

// Root is the top folder of the repository. It is "" in a child process that a test has started elsewhere.
var Root = findRoot()

// Path returns the absolute form of a path in the repository. It keeps a slash at the end.
func Path(name string) string { return Root + "/" + name }

func findRoot() string {
	dir, _ := os.Getwd()
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "cmd/chaos/main.go")); err == nil {
			return dir
		}
	}
	return ""
}
