//go:build !js

// Package hosts embeds the kits and adapters of this folder.
package hosts

import "embed"

// Kits has the files that chaos init writes.
//
//go:embed hostkit*.cjs hostkit*.php hostkit*.py Hostkit*.java my_lock.php MyLock.java gohost starter postgres election
var Kits embed.FS

// Adapters has the adapters that chaos starts by name.
//
//go:embed *.py *.php *.java
var Adapters embed.FS
