package program

import (
	"slices"
	"testing"
)

func TestCallLeavesTheFlagsOfAnAdapterAlone(t *testing.T) {
	c := ParseCall(`'/my hammer/chaos' hammer --faults pause --lock './my --faults it'\''s' '--faults=a,b' --seed 1`)
	if got := c.Values("faults"); !slices.Equal(got, []string{"pause", "a,b"}) {
		t.Errorf("the faults are %q", got)
	}
	if got := c.Values("lock"); !slices.Equal(got, []string{"./my --faults it's"}) || c.Word(0) != "/my hammer/chaos" || c.Word(len(c)) != "" {
		t.Errorf("%q has the lock %q", c, got)
	}
	const want = `'/my hammer/chaos' hammer --lock './my --faults it'\''s' --seed 1 --faults 'x y'`
	if got := c.Without("faults", nil).With("faults", "x y").String(); got != want {
		t.Error(got)
	}
}
