package runner

import (
	"io"
	"testing"
	"time"

	"lockchaos/internal/client/host"
	"lockchaos/internal/history"
)

// Events that a host sends by itself are recorded unchanged.
func TestHeard(t *testing.T) {
	rec, err := history.NewRecorder(io.Discard, history.Header{TTL: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	var h history.History
	rec.Keep(&h)
	s := &session{name: "w1", lock: "counter", rec: rec}
	s.heard(host.Event{Event: host.EventLost, Grant: 3, Text: "gone"})
	if err := rec.Close(); err != nil {
		t.Fatal(err)
	}
	want := []history.Event{
		{Kind: history.Lost, Host: "w1", Lock: "counter", Grant: 3, Text: "gone"},
	}
	if len(h.Events) != len(want) {
		t.Fatalf("%d events, want %d", len(h.Events), len(want))
	}
	for i, e := range h.Events {
		e.Seq, e.T = 0, 0
		if e != want[i] {
			t.Errorf("%+v, want %+v", e, want[i])
		}
	}
}
