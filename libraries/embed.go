// Package libraries embeds the adapters and the known bugs of published lock libraries.
package libraries

import "embed"

// Folders has the description and the adapter of each library.
//
//go:embed */*.*
var Folders embed.FS
