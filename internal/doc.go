// Package internal has no code. Each of its folders does one small job for several other packages, and promises
// nothing to other modules.
//
// Rank: shared parts (see docs/internals/architecture.md).
package internal
