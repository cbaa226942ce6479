// Package compose tests the container stack in this directory. See README.md.
//
// Rank: outside the program (see docs/architecture.md).
package compose
