package local

import (
	"testing"
	"time"

	"lockchaos/internal/cluster"
)

// The method that the probe chooses works with the server of this test, whichever server that is.
func TestChosenClockMethodWorks(t *testing.T) {
	t.Parallel()
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Clock: true}}})
	if _, err := c.Command(deadline(t), "n1", "SET", "lock", "w1", "EX", 3600); err != nil {
		t.Fatal(err)
	}
	t.Log(jump(t, c, -time.Hour))
	jump(t, c, 90*time.Minute)
	if owner := get(t, c, "n1", "lock"); owner != "w1" {
		t.Fatalf("half an hour before the end of its lease, the lock belongs to %q", owner)
	}
	jump(t, c, time.Hour)
	if owner := get(t, c, "n1", "lock"); owner != "" {
		t.Errorf("half an hour after the end of its lease, the lock belongs to %q", owner)
	}
}
