// Package ci embeds the jobs of this folder for chaos init.
package ci

import (
	"embed"

	"lockchaos/internal/cijobs"
)

//go:embed *.py *.sh *.yml
var files embed.FS

func init() { cijobs.Files = files }
