// Package cgroup reads the limits that Linux sets for this process, as in a container. In each function, root is the
// root of the file system.
package cgroup

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

// Dirs returns the folders that may have the files of a controller, of version 1 or 2. The process's own group comes
// before those above it. In a container, /proc may name the group by its path on the host, and only the top one exists.
func Dirs(root fs.FS, controller string) (dirs []string) {
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // other systems have no groups
	for line := range strings.Lines(string(groups)) {
		parts := strings.SplitN(strings.TrimSpace(line), ":", 3) // a number, controllers and a path
		if len(parts) < 3 {
			continue
		}
		top := "sys/fs/cgroup"
		if slices.Contains(strings.Split(parts[1], ","), controller) { // version 1
			top += "/" + controller
		} else if parts[1] != "" {
			continue
		}
		for group := path.Join("/", parts[2]); group != "/"; group = path.Dir(group) {
			dirs = append(dirs, top+group)
		}
		dirs = append(dirs, top)
	}
	return dirs
}
