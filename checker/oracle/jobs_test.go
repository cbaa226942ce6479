package oracle

import (
	"strings"
	"testing"
)

func TestAJobTakesEffectOnce(t *testing.T) {
	const read = "10-11 w1 acquire ok; 12-13 w1 read ok v=0; "
	const unanswered = read + "14-15 w1 write a unknown v=1; "
	for _, c := range []struct{ name, answer, lines string }{
		{"acknowledged and stored", AnswerOK, read + "14-15 w1 write a ok v=1; 900 ledger a ok 0->1; 901 final 1"},
		{"acknowledged and gone", AnswerIllegal, read + "14-15 w1 write a ok v=1; 16-17 w1 read r ok v=0; 900 ledger r ok 0->0; 901 final 0"},
		{"no reply, and stored", AnswerOK, unanswered + "900 ledger a ok 0->1; 901 final 1"},
		{"no reply, and not stored", AnswerOK, unanswered + "16-17 w1 read r ok v=0; 900 ledger r ok 0->0; 901 final 0"},
		{"only the retry is stored", AnswerOK, unanswered + "16-17 w1 read ok v=0; 18-19 w1 write b ok v=1; 900 ledger b ok 0->1; 901 final 1"},
		{"both are stored", AnswerIllegal, unanswered + "16-17 w1 read ok v=1; 18-19 w1 write b ok v=2; 900 ledger a ok 0->1; 900 ledger b ok 1->2; 901 final 2"},
		{"the retry is recognised", AnswerOK, unanswered + "16-17 w1 read ok v=1; 18-19 w1 write b refused v=1; 900 ledger a ok 0->1; 900 ledger b refused 1->1; 901 final 1"},
		{"recognised, and then gone", AnswerIllegal, unanswered + "16-17 w1 read r ok v=1; 18-19 w1 write b refused v=1; 900 ledger r ok 0->0; 901 final 0"},
	} {
		h := parse(t, strings.NewReplacer("write b refused", "write b refused job=1 code=duplicate", "write ", "write job=1 ").Replace(c.lines))
		got, err := consultOn(index(t, h), PropertyResource, Limits{})
		if err != nil || got.Sweep != c.answer || got.Porcupine != c.answer {
			t.Errorf("%s: %+v, %v", c.name, got, err)
		}
		var page strings.Builder
		if drawn, err := Visualise(h, PropertyResource, Limits{}, &page); err != nil || drawn != (c.answer == AnswerIllegal) || drawn && !strings.Contains(page.String(), "exactly once") {
			t.Errorf("%s: a picture of the job: %t, %v", c.name, drawn, err)
		}
	}
}
