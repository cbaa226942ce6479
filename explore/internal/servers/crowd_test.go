package servers

import (
	"testing"
	"time"

	"lockchaos/explore/internal/stepping"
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

func TestLeaseGrowsOnlyIfFewSchedulesAreTooMany(t *testing.T) {
	for name, c := range map[string]struct {
		carries       int // with a lease of 1 s
		longest, want time.Duration
	}{
		"a fast lock":      {30, 4 * time.Second, 0},
		"a slow lock":      {8, 4 * time.Second, 2 * time.Second},
		"a very slow lock": {1, 4 * time.Second, 4 * time.Second},
		"a lease by --ttl": {1, 0, 0},
	} {
		p, now := &Pool{subject: stepping.Subject{TTL: time.Second}}, time.Now()
		for range 2000 {
			for p.crowd.running < Jobs && p.crowd.hasRoom() {
				p.crowd.running++
			}
			now = now.Add(2 * time.Second / time.Duration(p.crowd.running))
			seconds := int(max(p.lease, time.Second).Seconds())
			p.crowd.learn(p.crowd.running > c.carries*seconds*seconds, now.Add(-2*time.Second), now)
			p.stretch(c.longest)
			p.crowd.running--
		}
		if p.lease != c.want {
			t.Errorf("%s: the lease is %s", name, p.lease)
		}
	}
}
