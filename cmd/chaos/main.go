// Command chaos tests a distributed lock under faults.
package main

import "lockchaos/internal/cli"

func main() { cli.Main() }
