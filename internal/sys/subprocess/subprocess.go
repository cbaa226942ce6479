// Package subprocess starts children that do not outlive this process.
package subprocess
