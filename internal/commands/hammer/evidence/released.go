package evidence

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"lockchaos/checker/chain"
	"lockchaos/checker/timeline"
	"lockchaos/internal/history"
)

// This file reads the exhibits of 0.12.0 and earlier, which have a story without steps, and a picture without servers.

// releasedExhibit has the fields that only those releases have written. A result keeps them when it is saved again.
type releasedExhibit struct {
	// Votes says which servers gave the lock. Today the steps do.
	Votes     string          `json:"votes,omitempty"`
	Service   json.RawMessage `json:"service,omitempty"`
	DeadLease time.Duration   `json:"dead_lease,omitempty"`
}

// Timeline is the picture of an exhibit, or nil.
type Timeline struct {
	*timeline.Timeline
	released json.RawMessage
}

// MarshalJSON writes an old picture as it was saved.
func (t Timeline) MarshalJSON() ([]byte, error) {
	if t.released != nil {
		return t.released, nil
	}
	return json.Marshal(t.Timeline)
}

// UnmarshalJSON tells an old picture by its key lanes.
func (t *Timeline) UnmarshalJSON(text []byte) error {
	var keys map[string]json.RawMessage
	if err := json.Unmarshal(text, &keys); err != nil {
		return err
	}
	if _, isOld := keys["lanes"]; !isOld {
		return json.Unmarshal(text, &t.Timeline)
	}
	var old releasedTimeline
	err := json.Unmarshal(text, &old)
	*t = Timeline{old.upgraded(), slices.Clone(text)}
	return err
}

// releasedTimeline has its times in milliseconds, except those of a Band and of a Downtime.
type releasedTimeline struct {
	From, To int64
	Fault    *Band
	Bands    []Band
	Downtime Downtime
	Lanes    []struct {
		Worker        string
		Alone, Shared [][2]int64
		LeaseEnd      int64 `json:"lease_end"`
	}
	Values         [][2]int64
	Wrong, Refused []int64
}

func millis(from, to int64) timeline.Interval {
	return timeline.Interval{From: time.Duration(from) * time.Millisecond, To: time.Duration(to) * time.Millisecond}
}

func (old releasedTimeline) upgraded() *timeline.Timeline {
	window := millis(old.From, old.To)
	t := &timeline.Timeline{From: window.From, To: window.To, End: window.To}
	var shared []timeline.Interval
	for _, lane := range old.Lanes {
		t.Hosts = append(t.Hosts, lane.Worker)
		for _, h := range slices.Concat(lane.Alone, lane.Shared) {
			hold, lease := millis(h[0], h[1]), millis(h[0], h[1])
			if h[0] < lane.LeaseEnd && lane.LeaseEnd < h[1] {
				lease = millis(h[0], lane.LeaseEnd)
			}
			t.Grants = append(t.Grants, timeline.Grant{Host: lane.Worker, Promise: []timeline.Interval{lease}, Until: hold.To})
		}
		for _, h := range lane.Shared {
			shared = append(shared, millis(h[0], h[1]))
		}
	}
	t.Overlaps = overlapsOf(shared)
	if old.Fault != nil {
		old.Bands = append(old.Bands, *old.Fault)
	}
	if d := old.Downtime; d.To > d.From {
		old.Bands = append(old.Bands, Band{"some job is late", d.From, d.To})
	}
	for _, b := range old.Bands {
		t.Faults = append(t.Faults, timeline.Fault{Fault: chain.Fault{Name: b.Kind}, Interval: timeline.Interval{From: b.From, To: b.To}, Proved: true})
	}
	for _, v := range old.Values {
		t.Effects = append(t.Effects, timeline.Effect{Interval: millis(v[0], v[0]), Do: history.Write, Value: v[1], OK: true, Wrong: slices.Contains(old.Wrong, v[0])})
	}
	for _, at := range old.Refused {
		t.Effects = append(t.Effects, timeline.Effect{Interval: millis(at, at), Do: history.Write})
	}
	return t
}

// overlapsOf returns the times in which a hold began before an earlier one had ended.
func overlapsOf(holds []timeline.Interval) (all []timeline.Interval) {
	slices.SortFunc(holds, func(a, b timeline.Interval) int { return cmp.Compare(a.From, b.From) })
	var end time.Duration
	for i, h := range holds {
		if i > 0 && h.From <= end {
			all = append(all, timeline.Interval{From: h.From, To: min(end, h.To)})
		}
		end = max(end, h.To)
	}
	return all
}
