package search

import (
	"encoding/json"
	"testing"
)

func TestOnlyACaseWithoutSavedAdviceGetsTheUsualOne(t *testing.T) {
	var cases []Case
	const text = `[{"bug": "release-ignores-owner"}, {"bug": "release-ignores-owner", "to_do": ""}, {"bug": "release-ignores-owner", "to_do": "Wait."}]`
	if err := json.Unmarshal([]byte(text), &cases); err != nil {
		t.Fatal(err)
	}
	if usual := cases[0].Identity().UsualAdvice(); usual == "" || cases[0].ToDo != usual || cases[1].ToDo != "" || cases[2].ToDo != "Wait." {
		t.Errorf("the advice is %q, %q and %q", cases[0].ToDo, cases[1].ToDo, cases[2].ToDo)
	}
}
