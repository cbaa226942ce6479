package trial_test

import (
	"fmt"
	"slices"
	"testing"

	"lockchaos/checker/trial"
)

func TestATrialThatIsDownHasItsCommonestErrorsAndItsGrants(t *testing.T) {
	lines := "ttl=1000\n" + turns + fault("f1", "pause-node", "n1", 200, 6000, "try=1 watch") + asks("w2", 300, 400, "failed error=EOF") + asks("w2", 400, 1000, "refused")
	for at := 1000; at < 6100; at += 100 {
		lines += asks("w2", at, at+1, fmt.Sprintf("failed error=MOVED+%d", at))
	}
	lines += "5000-5001 w1 acquire ok\n5010-5011 w1 release failed error=TypeError\n" + job("w2", 6200, 6210)
	x := judged(t, lines).Trials[0]
	want := []trial.CommonError{{Call: "acquire", Text: "MOVED 1000", N: 51, Of: 60}, {Call: "release", Text: "TypeError", N: 1, Of: 2}}
	if x.Work != trial.Down || !slices.Equal(x.Errors, want) || *x.Meanwhile != (trial.Grants{N: 1, Length: ms(5800)}) {
		t.Errorf("%+v, meanwhile %+v", *x.Scripted, x.Meanwhile)
	}
}
