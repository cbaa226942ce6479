package tally

import "testing"

func TestAClientThatMayFollowAMovedNameIsNotBlamed(t *testing.T) {
	for _, x := range []struct {
		run       Run
		announced string
		want      Cause
	}{
		{Run{Client: "Redisson"}, "", Client},
		{Run{Client: "Redisson", NameMoved: true}, "", Interfered},
		{Run{NameMoved: true}, "", Interfered},
		{Run{NameMoved: true}, "redis-py 8.2.1", Client},
		{Run{Client: "ioredis", NameMoved: true}, "", Client},
	} {
		n := &Counts{Journal: &Journal{Client: x.announced}, Stranded: &Stranding{Workers: 5}}
		(&analyser{Run: x.run}).assignBlame(n, Stoppage{})
		if got := n.Journal.End.Cause; got != x.want || (n.Stranded != nil) != (x.want == Client) {
			t.Errorf("%+v: the cause is %q, and the workers are stranded: %t", x, got, n.Stranded != nil)
		}
	}
}
