package search

import (
	"fmt"
	"testing"
	"time"

	"lockchaos/internal/commands/explore/stepping"
)

func TestLeaseAndTimeoutsOnEachClock(t *testing.T) {
	const virtual = stepping.VirtualClock
	for _, c := range []struct {
		lock  string
		given stepping.Subject
		want  string
	}{
		{"redisson@4.8.0", stepping.Subject{Clock: RealClock}, "1s map[]"},
		{"redisson@4.8.0", stepping.Subject{}, "30s map[own_timeouts:true]"},
		{"redisson@4.8.0", stepping.Subject{Clock: virtual}, "30s map[own_timeouts:true]"},
		{"redisson@4.8.0:kind=lease", stepping.Subject{Clock: virtual}, "10s map[own_timeouts:true]"},
		{"redis-py@8.2.1", stepping.Subject{Clock: virtual}, "10s map[own_timeouts:true]"},
		{"redisson@4.8.0", stepping.Subject{Clock: virtual, TTL: 20 * time.Second, Options: map[string]any{"timeout": "5s"}}, "20s map[own_timeouts:true timeout:5000]"},
		{"python3 my_lock.py", stepping.Subject{Clock: virtual}, "1s map[]"},
	} {
		s, err := NewSubject(c.lock, c.given)
		if got := fmt.Sprint(s.TTL, " ", s.Options); err != nil || got != c.want {
			t.Errorf("%s with %+v: got %s, %v, want %s", c.lock, c.given, got, err, c.want)
		}
	}
}
