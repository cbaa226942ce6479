package resultstore

import (
	"fmt"
	"testing"
	"testing/fstest"

	"lockchaos/internal/engine/results"
)

func TestEndedDependsOnNoNewWords(t *testing.T) {
	for fields, want := range map[string]bool{
		`"gap": "any words", "unended": true`:                           false,
		`"gap": "it has not ended: it is still running, or was killed"`: false, // as up to 0.11.0
		`"gap": "interrupted"`:                                          true,
	} {
		text := fmt.Sprintf(`{"format": %q, "version": 1, "kind": "hammer", %s}`, results.ResultFormat, fields)
		if r := Read(fstest.MapFS{results.ResultFile: {Data: []byte(text)}}, "."); !r.Unended != want {
			t.Errorf("%s: %+v", fields, r)
		}
	}
}
