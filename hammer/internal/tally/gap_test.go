package tally

import (
	"testing"

	"lockchaos/checker/notation"
)

func TestAStuckLockHasTheLastErrorOfItsClient(t *testing.T) {
	for lines, want := range map[string]string{
		"10-11 w1 acquire failed error=refused\n12-13 w1 acquire refused": "",
		"10-11 w1 acquire failed error=timeout\n12- w2 acquire":           `. The last error of the client was "timeout"`,
		"system=sentinel\n10-11 w1 acquire failed error=ReadOnlyError":    `. The client of w1 stayed on the old master. Its last error was "ReadOnlyError"`,
	} {
		c, err := newCounter(Run{History: notation.Parse(t, "== stuck\nwarmup\n"+lines)[0].H})
		if err != nil {
			t.Fatal(err)
		}
		if got := c.onLastError(); got != want {
			t.Errorf("%q: %s", lines, got)
		}
	}
}
