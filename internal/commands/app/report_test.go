package app

import (
	"strings"
	"testing"
)

// A good answer must not hide an experiment that leaves the safety of the data open.
func TestHeadline(t *testing.T) {
	for _, c := range []struct {
		open Answer
		want string
	}{
		{Answer{Fault: Expire}, "No answer"},
		{Answer{Fault: RedisDown, Alone: 1}, "No answer"},
		{Answer{Fault: SlowAcquire, Accepted: 1}, "No answer"},
		{Answer{Fault: SlowAcquire}, "No write without the lock was seen"},
	} {
		c.open.Verdict = NoAnswer
		r := Report{Trials: []Outcome{{Answers: []Answer{{Fault: Steal, Verdict: Harmless}}}, {Answers: []Answer{c.open}}}}
		if got := r.Headline(); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %q, want %q", c.open.Fault, got, c.want)
		}
	}
}
