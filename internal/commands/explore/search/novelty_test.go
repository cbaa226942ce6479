package search

import (
	"fmt"
	"slices"
	"testing"

	"lockchaos/internal/commands/explore/stepping"
)

func TestNewEncountersGoFirst(t *testing.T) {
	situation := func(name string, scenes ...stepping.Scene) branch {
		b := branch{from: stepping.Schedule{Situation: name}}
		for i, s := range scenes {
			s.Point = stepping.Point{Act: i, At: "EVAL"}
			b.scenes = append(b.scenes, s)
			b.next = append(b.next, stepping.Deviation{Point: s.Point, Kind: stepping.LostReply})
		}
		return b
	}
	free, taken, release := stepping.Scene{Call: "acquire"}, stepping.Scene{Call: "acquire", State: "taken"}, stepping.Scene{Call: "release"}
	branches := []branch{situation(stepping.Contention, free, free, taken), situation("another", free, release)}
	want := []string{"contention0", "another1", "contention2", "contention1", "another0"}
	for range 2 {
		var got []string
		for _, b := range byNovelty(branches) {
			got = append(got, fmt.Sprint(b.from.Situation, b.next[0].Act))
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
		slices.Reverse(branches)
	}
}
