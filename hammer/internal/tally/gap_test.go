package tally

import (
	"testing"

	"lockchaos/checker/notation"
	"lockchaos/history"
)

func TestAStuckLockHasTheLastErrorOfItsClient(t *testing.T) {
	for lines, want := range map[string]string{
		"10-11 w1 acquire failed error=refused\n12-13 w1 acquire refused":                            "",
		"10-11 w1 acquire failed error=timeout\n12- w2 acquire":                                      `. The last error of the client was "timeout"`,
		"1-2 w1 acquire failed error=a\n3-4 w2 acquire unknown error=b code=" + history.CodeNoAnswer: `. The last error of the client was "a"`,
		"system=sentinel\n10-11 w1 acquire failed error=ReadOnlyError":                               `. The client of w1 stayed on the old master. Its last error was "ReadOnlyError"`,
	} {
		c, err := newAnalyser(Run{History: notation.Parse(t, "== stuck\nwarmup\n"+lines)[0].H})
		if err != nil {
			t.Fatal(err)
		}
		if got := c.onLastError(); got != want {
			t.Errorf("%q: %s", lines, got)
		}
	}
}

func TestALostServerMakesNoLockStuck(t *testing.T) {
	const given = `== given up
warmup
ttl=1000
10-12 w1 acquire a ok
11 record n1 set w1 until=1011
13-14 w1 read a ok v=0
15-16 w1 write a ok v=1
20-22 w1 release a ok
21 record n1 delete w1
30-31 w1 acquire b refused
19000-19001 w1 acquire c refused
20000 fault deadline deadline error
`
	for lines, isStuck := range map[string]bool{"": true, "19999 shortage servers\n": false} {
		c, err := newAnalyser(Run{History: notation.Parse(t, given+lines)[0].H})
		if err != nil {
			t.Fatal(err)
		}
		got := c.findEnding()
		if blamesLock := got.isStuck || got.waiting != nil; blamesLock != isStuck || (got.doubt == "") != isStuck {
			t.Errorf("with %q, the ending is %+v", lines, got)
		}
	}
}
