package main

import (
	"fmt"

	"lockchaos/cluster"
	"lockchaos/cluster/local"
	"lockchaos/examples/hosts"
	"lockchaos/locks"
	"lockchaos/runner"
	"lockchaos/scenario"
)

// withLibraries leaves out scenarios whose lock library or lock service is not installed.
func withLibraries(b *runner.Batch, args []string) (without string, err error) {
	missing := map[string]error{}
	return leaveOut(b, args, "their lock libraries are not installed", func(s *scenario.Scenario) error {
		name := s.Lock.System
		if c := s.Lock.Command; len(c) == 3 && c[0] == cluster.Self {
			name = c[2]
		}
		if _, known := missing[name]; !known {
			missing[name] = nil
			if get := installHint(name); get != "" {
				missing[name] = fmt.Errorf("%s is missing: %s", name, get)
			}
		}
		return missing[name]
	})
}

// installHint says how to install the missing programs of a lock. It returns "" if none are
// missing.
func installHint(lock string) string {
	if h, ok := hosts.Find(lock); ok {
		if !h.Installed() {
			return h.Get
		}
		return local.Missing(h.Nodes)
	}
	if s, err := locks.Find(lock); err == nil && s.Service != "" {
		return local.Missing(s.Service)
	}
	return ""
}
