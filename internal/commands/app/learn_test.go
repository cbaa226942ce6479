package app

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// A lock protects writes that its holder sends. A value of its key is only a hint.
func TestGuards(t *testing.T) {
	for name, test := range map[string]struct {
		events string // in order: take KEY, free KEY, or a write as TEXT(VALUES)
		want   []string
	}{
		"the id, not the balance": {
			"take card:7; update(7 7); free card:7; take card:8; update(6 8); free card:8; take card:7; update(5 7); free card:7",
			[]string{"card:*: update value 2, 3 of 3"},
		},
		"not the setup": {
			"create(7); take card:7; update(7); free card:7; take card:7; update(7); free card:7; drop(7)",
			[]string{"card:*: update value 1, 2 of 2"},
		},
		"not what also happens without it": {
			"take card:7; log(7); free card:7; log(7); log(7); take card:7; free card:7",
			nil,
		},
		"not a value by chance": {
			"take card:7; log(1); log(2); log(3); log(7); free card:7",
			[]string{"card:*: log value 0, 4 of 4"},
		},
		"a lock for everything": {
			"create(1); take cron; update(1); update(2); free cron; take cron; update(3); free cron; drop(1)",
			[]string{"cron: update value 0, 3 of 3"},
		},
		"not the lock of another thread": {
			"take card:7; update(6 7); update(5 7); take log:4; update(4 7); free log:4; free card:7",
			[]string{"card:*: update value 2, 3 of 3"},
		},
		"a name": {
			"take user:alice; update(alice 1); free user:alice; take user:bob; update(bob 2); free user:bob",
			[]string{"user:alice: update value 1, 1 of 1", "user:bob: update value 1, 1 of 1"},
		},
		"names, and a word in all keys": {
			"take stamps-lock:anna; set:anna(stamps anna); free stamps-lock:anna; take stamps-lock:bob; take stamps-lock:anna; set:bob(stamps bob); free stamps-lock:bob; free stamps-lock:anna",
			[]string{"stamps-lock:anna: set:anna value 2, 1 of 1", "stamps-lock:bob: set:bob value 2, 1 of 1"},
		},
		"a key that nobody gives back": {
			"take seen:7; update(7)",
			nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			trial := newTrial(nil)
			now := time.Now()
			open := map[string]*Hold{}
			for event := range strings.SplitSeq(test.events, "; ") {
				now = now.Add(time.Millisecond)
				key := event[strings.IndexByte(event, ' ')+1:]
				text, values, write := strings.Cut(strings.TrimSuffix(event, ")"), "(")
				switch {
				case write:
					trial.Writes = append(trial.Writes, &Write{Text: text, Values: strings.Fields(values), Sent: now})
				case strings.HasPrefix(event, "take"):
					open[key] = &Hold{Key: key, Owner: "me", From: now, End: Unended}
					trial.Holds = append(trial.Holds, open[key])
					trial.lock(key)
				default:
					open[key].To, open[key].End = now, Released
				}
			}
			var got []string
			for _, l := range learn([]*Trial{trial}).List() {
				for _, g := range l.Guards {
					got = append(got, fmt.Sprintf("%s: %s value %d, %d of %d", l.Pattern, g.Text, g.Value+1, g.Under, g.Of))
				}
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("%q, want %q", got, test.want)
			}
		})
	}
}
