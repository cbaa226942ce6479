//go:build !js

package lockspec

import "lockchaos/internal/engine/libraries"

// libraryNames returns the libraries that can be installed by version.
func libraryNames() (names []string) {
	for _, l := range libraries.Installable() {
		names = append(names, l.Name)
	}
	return names
}
