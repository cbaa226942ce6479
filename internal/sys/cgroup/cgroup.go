// Package cgroup reads the limits that Linux sets for this process, as in a container. In each function, root is the
// root of the file system.
package cgroup

import (
	"io/fs"
	"math"
	"path"
	"slices"
	"strconv"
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

// Memory returns how many bytes this process may use: what the machine has available, or the lowest limit of its
// groups. It is math.MaxInt64 if the system tells neither.
func Memory(root fs.FS) int64 {
	least := int64(math.MaxInt64)
	lower := func(file, label string, unit int64) {
		text, _ := fs.ReadFile(root, file) // a missing file sets no limit, and neither does "max"
		_, rest, _ := strings.Cut(string(text), label)
		if words := strings.Fields(rest); len(words) > 0 {
			if n, err := strconv.ParseInt(words[0], 10, 64); err == nil {
				least = min(least, n*unit)
			}
		}
	}
	lower("proc/meminfo", "MemAvailable:", 1024)
	for _, dir := range Dirs(root, "memory") {
		lower(dir+"/memory.max", "", 1)
		lower(dir+"/memory.high", "", 1) // above it, the kernel nearly stops the process
		lower(dir+"/memory.limit_in_bytes", "", 1)
	}
	return least
}
