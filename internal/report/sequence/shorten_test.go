package sequence

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestFittedKeepsLeasesAndEndsOfKeys(t *testing.T) {
	got := fitted("EVAL{HGET HSET … PTTL} a-long-prefix-of-the-application:{lock} a-long-prefix-of-the-application:{lock}:w1:timeout:1 1798301189753 30000")
	if !strings.HasSuffix(got, "meout:1 1798301189753 30000") || !strings.HasPrefix(got, "EVAL{HGET HSET … PTTL} a-lo") || len(got) > 90 {
		t.Error(got)
	}
}

func TestShortenedKeepsWhatHappensOnce(t *testing.T) {
	poll := slices.Repeat([]Step{{Host: "w2", Words: "SET lock", Reply: "nil"}, timeStep(500*time.Millisecond, false)}, 10)
	text := Text(shortened(slices.Concat(poll, []Step{{Host: "w1", Words: "DEL lock"}}, poll)))
	if !strings.Contains(text, "DEL lock") || !strings.Contains(text, "… 12 steps like those above, in 3.0 s") || strings.Count(text, "\n") > 17 {
		t.Error(text)
	}
}
