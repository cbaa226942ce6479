package hammer

import (
	"testing"
	"time"
)

func TestProf(t *testing.T) {
	o := options(10*time.Minute, "random", "single", "sentinel", "redlock")
	o.Guards = []string{"none"}
	simulated(t, o, nil)
}
