package lists_test

import (
	"slices"
	"testing"

	"lockchaos/internal/text/lists"
)

func TestAppendNewSkipsEmptyAndKnownWords(t *testing.T) {
	if got := lists.AppendNew([]string{"a"}, "", "b", "a", "b"); !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("got %q", got)
	}
}
