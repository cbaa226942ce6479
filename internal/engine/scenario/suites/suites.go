// Package suites embeds the built-in suites in the program. A suite is a file that lists what chaos run does.
package suites

import "embed"

// Files holds one YAML file for each suite.
//
//go:embed *.yaml
var Files embed.FS

// The suites that run if the user names none. Default is for real servers. Simulation is for the
// simulation, where all scenarios together take only seconds. Lock is for a lock of the user.
const (
	Default    = "default"
	Simulation = "full"
	Lock       = "lock"
)

// Quorum is the scenario that joins the suite Lock for a lock on several nodes. Such a lock must also
// work without some of them.
const Quorum = "redlock/minority-down"
