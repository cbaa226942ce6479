package facts

import (
	"cmp"
	"container/heap"
	"slices"
	"time"
)

// Holders is the rule "at most N holders, or any number of readers", with the intervals that must follow it.
type Holders struct {
	N         int
	Intervals []Interval // sorted by start
}

// Exclusive returns the rule of mutual exclusion.
func Exclusive(intervals []Interval) Holders { return Holders{1, intervals} }

// Excess yields each interval that breaks the rule, and the intervals that are open at its
// start. This list has no order, and the next iteration reuses it.
func (h Holders) Excess(yield func(*Interval, []*Interval) bool) {
	var open byEnd
	for i := range h.Intervals {
		s := &h.Intervals[i]
		for len(open) > 0 && open[0].End <= s.Start {
			heap.Pop(&open)
		}
		full := !s.Shared && len(open) >= h.N
		if (full || slices.ContainsFunc(open, func(o *Interval) bool { return o.Shared != s.Shared })) && !yield(s, open) {
			return
		}
		heap.Push(&open, s)
	}
}

// Legal reports whether the intervals follow the rule.
func (h Holders) Legal() bool {
	for range h.Excess {
		return false
	}
	return true
}

// Pair holds the indexes of two grants, the earlier first.
type Pair struct{ A, B int }

// Overlapping lists the pairs of grants whose intervals overlap, each once and in order. Once it
// has limit pairs or more, it only counts the further overlaps and returns their number as more. The
// intervals must be sorted by start.
func Overlapping(intervals []Interval, limit int) (pairs []Pair, more int) {
	seen := map[Pair]bool{}
	for s, open := range Exclusive(intervals).Excess {
		if len(pairs) >= limit {
			more += len(open)
			continue
		}
		for _, o := range open {
			p := Pair{min(o.Grant, s.Grant), max(o.Grant, s.Grant)}
			if p.A != p.B && !seen[p] {
				seen[p] = true
				pairs = append(pairs, p)
			}
		}
	}
	slices.SortFunc(pairs, func(x, y Pair) int { return cmp.Or(cmp.Compare(x.B, y.B), cmp.Compare(x.A, y.A)) })
	return pairs, more
}

// byEnd is a heap of intervals. The interval that ends first is on top.
type byEnd []*Interval

func (h byEnd) Len() int { return len(h) }

func (h byEnd) Less(i, j int) bool { return h[i].End < h[j].End }

func (h byEnd) Swap(i, j int) { h[i], h[j] = h[j], h[i] }

func (h *byEnd) Push(x any) { *h = append(*h, x.(*Interval)) }

func (h *byEnd) Pop() any {
	last := len(*h) - 1
	s := (*h)[last]
	*h = (*h)[:last]
	return s
}

// Closest returns the two intervals of one Lock.Beliefs with the shortest time between them, the
// earlier first. gap is negative if they overlap. Both are nil if no lock had two grants, or if
// holders may share the lock.
func (r *Run) Closest() (first, second *Interval, gap time.Duration) {
	if r.Shared() {
		return nil, nil, 0
	}
	for _, l := range r.Locks {
		var longest *Interval
		for i := range l.Beliefs {
			s := &l.Beliefs[i]
			if longest != nil && longest.Grant != s.Grant {
				between := s.StartT - min(longest.EndT, s.EndT)
				if longest.End <= s.Start {
					between = s.StartT - longest.EndT
				}
				if first == nil || between < gap {
					first, second, gap = longest, s, between
				}
			}
			if longest == nil || s.End > longest.End {
				longest = s
			}
		}
	}
	return first, second, gap
}

// Holders returns for how long several hosts relied on one lock at once, and for how long no host
// relied on it. The time before the first holder and after the last one does not count.
func (r *Run) Holders() (several, none time.Duration) {
	for _, l := range r.Locks {
		var one, two time.Duration // times until which at least one host, and at least two hosts, relied on the lock
		for i, s := range l.Beliefs {
			if i > 0 {
				none += max(s.StartT-one, 0)
			}
			both := min(s.EndT, one)
			several += max(both-max(s.StartT, two), 0)
			one, two = max(one, s.EndT), max(two, both)
		}
	}
	if r.Shared() { // several holders are normal
		several = 0
	}
	return several, none
}
