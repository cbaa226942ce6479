// Package compose tests the container stack in this directory. See README.md.
package compose
