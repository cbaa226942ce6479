package hammer

import (
	"testing"
	"time"
"io"
"log"
"lockchaos/cluster/sim/vtime"
)

func TestProf(t *testing.T) {
	o := options(10*time.Minute, "random", "single", "sentinel", "redlock")
	o.Guards = []string{"none"}
	vtime.Tune()
	log.SetOutput(io.Discard)
	simulated(t, o, nil)
}
