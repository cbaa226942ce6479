//go:build ignore

// Sourcevet has the checks of go vet, but reads all dependencies from their source. For another GOOS or GOARCH, go vet
// would first compile them all. The build tag keeps the analyzers out of "make test".
package main

import (
	"golang.org/x/tools/go/analysis/multichecker"
	"golang.org/x/tools/go/analysis/suite/vet"
)

func main() { multichecker.Main(vet.Suite...) }
