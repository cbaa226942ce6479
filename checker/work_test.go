package checker

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"lockchaos/checker/facts"
	"lockchaos/checker/notation"
	"lockchaos/checker/oracle"
)

// A holder that checks its lease stops believing at its deadline. It has worked until its write, though.
func TestWorkOutlastsTheLease(t *testing.T) {
	const rival = "400-401 w2 acquire ok\n402-403 w2 write ok v=1\n404-405 w2 release ok\n"
	for last, want := range map[string]string{
		"500-501 w1 write ok v=1\n":      oracle.AnswerIllegal,
		"500-501 w1 write refused v=1\n": oracle.AnswerIllegal,
		"500-501 w1 check lost\n":        oracle.AnswerOK,
	} {
		text := "== x\nwant safe:\nttl=300 discipline=checks-lease\n10-12 w1 acquire ok\n13-14 w1 read ok\n15-16 w1 check ok\n" + rival + last
		r, err := facts.New(notation.Parse(t, text)[0].H)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := oracle.ConsultOn(r, oracle.PropertyWork, oracle.Limits{}); err != nil || got.Porcupine != want {
			t.Errorf("%s: %+v, %v", last, got, err)
		}
	}
}

func TestPictureIsCutAroundTheViolation(t *testing.T) {
	text := "== x\nwant violated:\n"
	for i := 1; i <= 200; i++ {
		value := i
		if i > 96 { // the first write of a chunk
			value -= 50
		}
		text += fmt.Sprintf("%d-%d w1 acquire ok\n%d-%d w1 write ok v=%d\n%d-%d w1 release ok\n", 10*i, 10*i+1, 10*i+2, 10*i+3, value, 10*i+4, 10*i+5)
	}
	var out bytes.Buffer
	if found, err := oracle.Visualise(notation.Parse(t, text)[0].H, oracle.PropertyResource, oracle.Limits{}, &out); !found || err != nil {
		t.Fatal(found, err)
	}
	for words, want := range map[string]bool{"writes 96 over 95": true, "writes 47 over 96": true, "writes 48 over 47": true, "writes 20 over 19": false, "writes 140 over 139": false} {
		if strings.Contains(out.String(), words) != want {
			t.Errorf("the picture has %q: %t", words, !want)
		}
	}
}
