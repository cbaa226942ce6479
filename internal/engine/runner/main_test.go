package runner

import (
	"context"
	"os"
	"testing"

	"github.com/redis/go-redis/v9/logging"

	"lockchaos/internal/client/host"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

// TestMain lets the test binary also run as the built-in host, as a plain client or as an external
// host.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == "host" {
		if err := host.Main(context.Background()); err != nil {
			os.Exit(1)
		}
		os.Exit(0)
	}
	if len(os.Args) == 5 && os.Args[1] == "plain" {
		if err := plainProcess(os.Args[2], os.Args[3], os.Args[4]); err != nil {
			os.Exit(1)
		}
		os.Exit(0)
	}
	if len(os.Args) == 3 && os.Args[1] == "client" {
		clientMain(os.Args[2])
		os.Exit(0)
	}
	logging.Disable() // go-redis reports each server that a test has stopped
	os.Exit(m.Run())
}

// suited makes all times of a scenario for real servers as long as the load of the machine demands.
func suited(s *scenario.Scenario) *scenario.Scenario {
	quiet := s.Lock.TTL.D()
	return s.Stretched(int(stalltest.Lease(quiet) / quiet))
}
