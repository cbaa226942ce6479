// Package measured reads measured times from the files that people have: lists, tables, access logs
// and the logs of garbage collectors. It never guesses a unit, a column or a decimal mark.
//
// The playground reads no files, so the readers are not built for it. Their patterns would enlarge its download.
package measured

import "time"

// Limits of one file, besides its size.
const (
	MaxLine   = 1 << 20
	MaxValues = 5_000_000
	// Longest is the longest valid time. It is far longer than any lease.
	Longest = 1000 * 24 * time.Hour
)
