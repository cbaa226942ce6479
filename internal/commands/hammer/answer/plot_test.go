package answer

import (
	"testing"

	"lockchaos/internal/commands/hammer/tally"
)

func TestTheLabelMarksTheWriteThatLostMost(t *testing.T) {
	timeline := tally.Timeline{Values: [][2]int64{{10, 5}, {20, 4}, {30, 20}, {40, 6}, {50, 5}}, Wrong: []int64{20, 40, 50}}
	if at, isFound := worstWrite(timeline); at != 40 || !isFound {
		t.Error(at, isFound)
	}
}
