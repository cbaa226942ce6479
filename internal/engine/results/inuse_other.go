//go:build !unix

package results

// The playground saves no results.
func markInUse(string) {}
