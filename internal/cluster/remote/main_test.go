package remote

import (
	"context"
	"os"
	"testing"

	"github.com/redis/go-redis/v9/logging"

	"lockchaos/internal/client/host"
	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

// TestMain lets runs start the test binary as the built-in host.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == "host" {
		if err := host.Main(context.Background()); err != nil {
			os.Exit(1)
		}
		os.Exit(0)
	}
	logging.Disable() // go-redis reports each server that a test has stopped
	os.Exit(m.Run())
}
