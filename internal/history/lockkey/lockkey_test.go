package lockkey

import (
	"strings"
	"testing"

	"lockchaos/internal/text/redact"
)

func TestASharedNoteHasNoValueOfTheAdapter(t *testing.T) {
	redact.Learn([]string{"./lock", "--tenant", "acme"})
	if got := redact.Value(Note("the adapter", "acme:{lock}")); strings.Contains(got, "acme") || !strings.Contains(got, ":{lock}") {
		t.Errorf("got %s", got)
	}
}
