package result

import "encoding/json"

// This file knows what earlier releases have saved.

// MissedFailures reports whether the release that made the table is known to have said "one holder" wrongly.
func (t *Table) MissedFailures() bool { return t.Method < 2 }

// HasOwnRows reports whether the table is from a release whose rows were not those of hammer.
func (t *Table) HasOwnRows() bool { return t.Method < 3 }

// Up to 622013f7, versus measured its own outages, and searched the fewest faults. Its saved tables show these values.
type (
	releasedRow struct {
		Timed bool `json:"measures_outage,omitempty"`
	}
	releasedLock struct {
		Fewest   json.RawMessage `json:"fewest_deviations,omitempty"`
		Smallest json.RawMessage `json:"smallest_sets,omitempty"`
	}
	releasedCell struct {
		Traffic json.RawMessage `json:"traffic,omitempty"`
		Busy    bool            `json:"too_busy,omitempty"`
	}
)

// migrate knows the words by which releases up to 35e96a05 marked the weak guard.
func (g *Guard) migrate() {
	g.Weak = g.Weak || g.Words == "a fence on writes only" || g.Words == "the textbook fence on writes"
}

// migrate derives the need of a condition up to 35e96a05. Its Short was the need, or a TTL.
func (c *Condition) migrate() {
	if c == nil || c.Needs != nil {
		return
	}
	c.Needs = []Need{OtherTimes}
	if need := Need(c.Short); need == Race || need == Overload {
		c.Needs = []Need{need}
	}
}
