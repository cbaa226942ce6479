package kits

import (
	"log"
	"os"
	"testing"

	"lockchaos/internal/testkit/repo"
)

// The tests run the kits in their folder.
func TestMain(m *testing.M) {
	if err := os.Chdir(repo.Path("examples/hosts")); err != nil {
		log.Fatal(err)
	}
	m.Run()
}
