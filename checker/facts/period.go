package facts

import (
	"cmp"
	"slices"
	"sort"
	"time"
)

// Period is a time of a run.
type Period struct{ From, To time.Duration }

// Length returns the time from the start to the end.
func (p Period) Length() time.Duration { return p.To - p.From }

// Within returns the part of a period that lies in another. It may be empty.
func (p Period) Within(other Period) Period {
	from := max(p.From, other.From)
	return Period{from, max(from, min(p.To, other.To))}
}

// Periods are in order, and apart.
type Periods []Period

// Merged sorts some periods, and joins those that meet.
func Merged(all []Period) (apart Periods) {
	slices.SortFunc(all, func(a, b Period) int { return cmp.Compare(a.From, b.From) })
	for _, p := range all {
		if last := len(apart) - 1; last >= 0 && p.From <= apart[last].To {
			apart[last].To = max(apart[last].To, p.To)
		} else {
			apart = append(apart, p)
		}
	}
	return apart
}

// Since returns the periods that have not ended before a time.
func (all Periods) Since(t time.Duration) Periods {
	return all[sort.Search(len(all), func(i int) bool { return all[i].To >= t }):]
}

// Meets reports whether a period has a time between from and to.
func (all Periods) Meets(from, to time.Duration) bool {
	later := all.Since(from)
	return len(later) > 0 && later[0].From <= to
}

// Outside returns the parts of some other periods that none of these covers.
func (all Periods) Outside(others ...Period) (rest Periods) {
	for _, p := range others {
		for later := all.Since(p.From); len(later) > 0 && later[0].From < p.To; later = later[1:] {
			rest = append(rest, Period{p.From, later[0].From})
			p.From = later[0].To
		}
		rest = append(rest, p)
	}
	return slices.DeleteFunc(rest, func(p Period) bool { return p.Length() <= 0 })
}

// Length adds up the periods.
func (all Periods) Length() (sum time.Duration) {
	for _, p := range all {
		sum += p.Length()
	}
	return sum
}

// TimeOfEffect returns when an operation reached the resource. A delayed write takes effect just before its reply.
func (r *Run) TimeOfEffect(e *Entry) time.Duration {
	at := r.TimeOf(e.After)
	if e.Op.Ret != nil {
		return max(at, min(e.Op.Ret.T, r.TimeOf(e.Before)))
	}
	return at
}

// ReturnTime returns when an operation returned, or else the end of the run.
func (r *Run) ReturnTime(o *Op) time.Duration {
	if o.Ret == nil {
		return r.End().T
	}
	return o.Ret.T
}
