package timeline

import (
	"fmt"
	"strings"
	"testing"

	"lockchaos/checker/facts"
	"lockchaos/internal/testkit/notation"
)

func TestMasters(t *testing.T) {
	const run = `== a failover
want violated: double-grant
system=sentinel faults=1
12 fault f1 failover start n1
13 fault f1 failover proved n1
10.5 record n1 set w1 until=310
30.5 record n2 set w2 until=330
10-11 w1 acquire ok
30-31 w2 acquire ok
90-91 w2 release lost
92-93 w1 release lost
`
	for name, c := range map[string]struct{ events, want string }{
		"no Sentinel has named it yet": {"", "n1 from 0 ms to 30.5 ms, n2 from 30.5 ms"},
		"each Sentinel names it":       {"20 master n2 s1\n22 master n2 s2\n", "n1 from 0 ms to 20 ms, n2 from 20 ms"},
		"the old master goes on":       {"40 record n1 delete w1\n", "n1 from 0 ms to 40 ms, n2 from 30.5 ms"},
		"the old master wins again":    {"40 record n1 found\n50 master n1 s1\n", "n1 from 0 ms to 30.5 ms, n2 from 30.5 ms to 50 ms, n1 from 50 ms"},
	} {
		_, tl, err := Examine(notation.Parse(t, run+c.events)[0].H)
		if err != nil {
			t.Fatal(err)
		}
		r, err := facts.New(notation.Parse(t, run+c.events)[0].H)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, m := range r.Reigns() {
			got = append(got, fmt.Sprintf("%s from %s to %s", m.Node, ms(m.From), ms(m.To)))
		}
		if strings.Join(got, ", ") != c.want+" to "+ms(tl.End) || len(tl.Masters) < 2 || !strings.Contains(tl.Steps.Words(), "n2 replaces n1 as the master") {
			t.Errorf("%s: %q, expected %s; steps: %v", name, got, c.want, tl.Steps)
		}
	}
}
