// Package ci embeds the jobs of this folder for chaos init.
package ci

import "embed"

// Files has the jobs and their scripts.
//
//go:embed *.py *.sh *.yml
var Files embed.FS
