package report

import (
	"strings"
	"testing"
)

func TestLongCauseKeepsItsGap(t *testing.T) {
	a := &Answer{System: "single", Own: []string{strings.Repeat("long ", 14) + "cause"}, Helped: []string{"fence"}}
	if text := answerTable([]*Answer{a}, 80); !strings.Contains(text, "cause  fence") {
		t.Error(text)
	}
}
