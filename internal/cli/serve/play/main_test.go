package play_test

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"testing"

	"lockchaos/internal/cli/serve/play"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

// asPlayer is an environment variable that makes the test binary the child of a Worker. Its value
// says how the child fails, or that it works.
const asPlayer = "LOCKCHAOS_TEST_AS_PLAYER"

func TestMain(m *testing.M) {
	switch how := os.Getenv(asPlayer); how {
	case "":
		os.Exit(m.Run())
	case "hangs":
		s := bufio.NewScanner(os.Stdin)
		for s.Scan() { // reads tasks, but never answers
		}
	case "panics":
		bufio.NewScanner(os.Stdin).Scan()
		panic("in the simulation")
	case "breaks off":
		bufio.NewScanner(os.Stdin).Scan()
		fmt.Print(`{"verdict":`)
	default:
		vtime.Main(func(bubble func(func())) int {
			fmt.Fprintln(os.Stderr, play.Loop(os.Stdin, os.Stdout, func() { os.Exit(0) }, bubble))
			return 1
		})
	}
}

func player(how string) *exec.Cmd {
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), asPlayer+"="+how, "GOMAXPROCS=1")
	return cmd
}

const works = "works"
