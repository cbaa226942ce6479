package servers

import (
	"testing"
	"time"
)

// A machine is too busy above some number of schedules, each of which takes two seconds.
func TestCrowdFollowsTheMachine(t *testing.T) {
	var c crowd
	now := time.Unix(1, 0)
	for _, carries := range []int{40, 6, 25} {
		good, all := 0, 0
		for step := range 2000 {
			for c.running < Jobs && c.hasRoom() {
				c.running++
			}
			now = now.Add(2 * time.Second / time.Duration(c.running))
			busy := c.running > carries
			c.learn(busy, now.Add(-2*time.Second), now)
			if step > 500 && !busy {
				good, all = good+1, all+c.running
			}
			c.running--
		}
		if good < 1500*2/5 || all/good < carries*2/3 {
			t.Errorf("the machine carries %d: %d of 1500 schedules were not disturbed, %d at a time", carries, good, all/max(good, 1))
		}
	}
}

// One stall of the machine disturbs all schedules that run, and they report it at different times.
func TestCrowdCutsOnceForOneStall(t *testing.T) {
	c, began := crowd{running: 20}, time.Unix(1, 0)
	for i := range 10 {
		c.learn(true, began, began.Add(time.Duration(i+1)*time.Second))
		c.running--
	}
	if c.limit != 14 {
		t.Errorf("the limit is %v", c.limit)
	}
}
