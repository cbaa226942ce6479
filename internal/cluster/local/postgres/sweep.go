package postgres

import (
	"errors"
	"path/filepath"
	"strings"

	"github.com/prometheus/procfs"

	"lockchaos/internal/cluster/local/process"
)

// Servers lists the server processes whose data directory is in dir. Normally such processes end
// with their server, but a stopped process does not. Their environment does not contain MarkName.
// So Servers looks at their working directory, which is the data directory.
func Servers(dir string) []process.Entry {
	var list []process.Entry
	boot := process.BootID()
	all, _ := procfs.AllProcs() // without /proc, there is nothing to list
	for _, p := range all {
		cwd, err := p.Cwd()
		if err != nil || !strings.HasPrefix(cwd+"/", dir+"/") {
			continue
		}
		exe, err := p.Executable()
		if err != nil || filepath.Base(exe) != "postgres" {
			continue // the process is another program in that directory
		}
		if st, err := process.StatOf(p.PID); err == nil {
			list = append(list, process.Entry{What: "process of a PostgreSQL server", PID: p.PID, Start: st.Start, Boot: boot})
		}
	}
	return list
}

// ReleaseServers removes the shared memory of the servers in the directory.
func ReleaseServers(dir string) error {
	all := releasePosix(dir, dir)
	for _, pattern := range []string{"*", "*/*"} { // the data directories of the template and of a cluster's nodes
		paths, _ := filepath.Glob(filepath.Join(dir, pattern, postmasterFile)) // the pattern is well formed
		for _, path := range paths {
			all = errors.Join(all, releaseShared(filepath.Dir(path)))
		}
	}
	return all
}
