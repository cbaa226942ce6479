package checker

import (
	"cmp"
	"fmt"
	"testing"

	"lockchaos/internal/testkit/notation"
)

func TestLongOutage(t *testing.T) {
	asks := func(from, to int) (lines string) {
		for at := from; at < to; at += 100 {
			lines += fmt.Sprintf("%d-%d w2 acquire failed\n", at, at+1)
		}
		return lines
	}
	const crash = "30 fault f1 crash-node start n1\n31 fault f1 crash-node proved n1\n3000 fault f1 crash-node heal n1\n3001 fault f1 crash-node healed n1\n"
	const pause = "30 fault f1 pause-host start w1\n31 fault f1 pause-host proved w1\n3000 fault f1 pause-host heal w1\n3001 fault f1 pause-host healed w1\n"
	for name, c := range map[string]struct{ events, want string }{
		"a dead server":   {"20-21 w1 release ok\n" + crash + asks(100, 3100), "jobs were delayed for 1.0 s, from 1.1 s on, with the fault f1 (crash-node of n1)"},
		"no fault":        {"20-21 w1 release ok\n" + asks(100, 3100), "jobs were delayed for 1.1 s, from 1.1 s on, while no fault was active"},
		"a paused holder": {pause + "3002-3003 w1 release ok\n" + asks(100, 3100), "jobs were delayed for 2.0 s, from 1.1 s on, with the fault f1 (pause-host of w1)"},
		"a short pause before a dead server": {
			crash + "90 fault f2 pause-host start w1\n91 fault f2 pause-host proved w1\n" +
				"500 fault f2 pause-host heal w1\n501 fault f2 pause-host healed w1\n502-503 w1 release ok\n" + asks(100, 3100),
			"jobs were delayed for 1.0 s, from 1.1 s on, with the fault f1 (crash-node of n1)",
		},
		"long work":   {"3002-3003 w1 release ok\n" + asks(100, 3100), ""},
		"nobody asks": {"20-21 w1 release ok\n" + crash, ""},
	} {
		text := "== x\nwant safe:\nttl=300\n10-12 w1 acquire ok\n" + c.events + "3100-3101 w2 acquire ok\n3110-3111 w2 release ok\n"
		v, err := Judge(notation.Parse(t, text)[0].H)
		if err != nil {
			t.Fatal(err)
		}
		if got := cmp.Or(v.Outage, &Outage{}).Words; got != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}
