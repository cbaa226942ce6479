package cluster

import "time"

// Scheduling is a cluster that measures how long its processes waited for a processor.
type Scheduling interface {
	// Waited returns the total time in which each host and node on this machine was ready to run
	// but had no processor. Time in which a process was stopped, slept or waited for an answer does
	// not count. Waited returns an error if the machine had too few files, memory or ports.
	Waited() (Waits, error)
}

// Waits are waiting times by the names of hosts and nodes.
type Waits struct{ Hosts, Nodes map[string]time.Duration }
