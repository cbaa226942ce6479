package show

import (
	"strings"
	"testing"

	"lockchaos/internal/engine/scenario"
)

func TestKnownBugsFitVersionAndKind(t *testing.T) {
	for lock, named := range map[string]bool{
		"redisson@3.17.0:kind=spin": true,
		"redisson@3.17.1:kind=spin": false,
		"redisson@3.17.0":           false,
		"python3 my_lock.py":        false,
	} {
		chosen, err := scenario.Choose(lock, nil, "")
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		KnownBugs(&text, chosen.Command, 0)
		if strings.Contains(text.String(), "spin-last-try: ") != named {
			t.Errorf("%s:\n%s", lock, &text)
		}
	}
}
