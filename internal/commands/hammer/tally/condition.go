package tally

import "slices"

// Need is one thing that a run had besides the fault of its row.
type Need string

// The needs.
const (
	OtherTimes   Need = "times"    // another TTL or down-after than that of the lock
	Race         Need = "race"     // two clients ask at once
	Overload     Need = "overload" // the master answers later than down-after
	Priority     Need = "priority" // replica-priority chooses the next master
	Lag          Need = "lag"      // the replica behind one address lacks the latest writes
	Return       Need = "return"   // a dead master comes back at a certain time
	SlowDisk     Need = "slow disk"
	ShortTimeout Need = "timeout" // a client gives up sooner than by default
)

// Condition says where a failure was seen, if no way with only the fault of its row has shown it. A nil Condition
// has no needs.
type Condition struct {
	Needs []Need `json:"needs,omitempty"`
	Short string `json:"short"`
	Words string `json:"words"`
}

// When returns the condition of one need.
func When(need Need, words string) *Condition { return &Condition{[]Need{need}, string(need), words} }

// And returns the condition that has the needs of both.
func (c *Condition) And(other *Condition) *Condition {
	if c == nil {
		return other
	}
	return &Condition{slices.Concat(c.Needs, other.Needs), c.Short + ", " + other.Short, c.Words + ", and " + other.Words}
}

// Has reports whether the condition has a need.
func (c *Condition) Has(need Need) bool { return c != nil && slices.Contains(c.Needs, need) }

// Distance orders conditions by how far they lie from the user's own case. Other times count most, so a case answers
// for the user's TTL first.
func (c *Condition) Distance() int {
	const ofOtherTimes = 100
	switch {
	case c == nil:
		return 0
	case c.Has(OtherTimes):
		return ofOtherTimes + len(c.Needs)
	}
	return len(c.Needs)
}
