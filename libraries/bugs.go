//go:build !js

package libraries

import "embed"

// Bugs has the known bugs. The playground leaves them out, which shortens its download.
//
//go:embed */bugs/*.yaml
var Bugs embed.FS
