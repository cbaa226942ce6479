package results

import (
	"os"
	"path/filepath"

	"lockchaos/internal/text/input"
)

// SetFolder notes that the host of the run in dir has started in the current folder.
func (m *Manifest) SetFolder(dir string) {
	m.Folder, _ = filepath.Rel(realPath(dir), realPath(".")) // without it, a reader uses its own folder
}

// HostFolder returns the folder in which the host of the run in dir has started, or "." if that is unknown or gone.
func (m *Manifest) HostFolder(dir string) string {
	folder := filepath.Join(realPath(dir), m.Folder)
	if _, err := os.Stat(folder); err != nil || m.Folder == "" {
		return "."
	}
	return folder
}

// realPath returns an absolute path without symbolic links, or "".
func realPath(path string) string {
	path, _ = input.RealPath(path)
	return path
}
