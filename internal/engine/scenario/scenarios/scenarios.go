// Package scenarios embeds the built-in scenario files in the program. Package scenario reads them.
package scenarios

import "embed"

// Files holds one YAML file for each scenario, in a folder for its lock system. twins.yml lists the
// scenarios that differ from another only in their lock.
//
//go:embed */*.yaml twins.yml
var Files embed.FS
