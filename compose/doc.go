// Package compose tests the container stack in this directory. See README.md.
//
// Rank: outside the program (see docs/internals/architecture.md).
package compose
