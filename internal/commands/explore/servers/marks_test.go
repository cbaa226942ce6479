package servers

import (
	"maps"
	"slices"
	"testing"
)

func TestMarksInPiecesOfAnySize(t *testing.T) {
	const sent = "AUTH\n\xffsource a.py:1\nSET \xffsour\xff\n\xffsource \nPING\n\xffsource b.py:2, in f\nDEL\n"
	want := map[string]string{"": "AUTH\nPING\n", "a.py:1": "SET \xffsour\xff\n", "b.py:2, in f": "DEL\n"}
	for size := 1; size <= len(sent); size++ {
		var m marks
		got := map[string]string{}
		for piece := range slices.Chunk([]byte(sent), size) {
			m.strip(piece, func(b []byte) bool {
				got[m.source] += string(b)
				return true
			})
		}
		if !maps.Equal(got, want) {
			t.Errorf("in pieces of %d: %q", size, got)
		}
	}
}
