//go:build !js

package libraries

import (
	"io/fs"

	embedded "lockchaos/libraries"
)

// Bugs returns the record of known bugs. Each file NAME/bugs/BUG.yaml has one bug in the OSV schema.
// Files that end with .scenario.yaml are scenarios that show a bug.
func Bugs() fs.FS { return embedded.Bugs }
