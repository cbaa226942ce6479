package bug

import (
	"slices"

	"lockchaos/explore/internal/stepping"
)

// This file finds commands that a client has sent twice in one call.

// isCopy reports whether a call has sent a command again without the reply to it, and both have run.
func (x *failure) isCopy(s *stepping.Step) bool {
	return slices.ContainsFunc(x.ran, func(o *stepping.Step) bool {
		return areTwins(s, o) && (sentBlindly(o, s) || sentBlindly(s, o))
	})
}

// ranBefore reports whether a step is the later one of two such copies.
func (x *failure) ranBefore(s *stepping.Step) bool {
	earlier := x.ran[:slices.Index(x.ran, s)]
	return x.isCopy(s) && slices.ContainsFunc(earlier, func(o *stepping.Step) bool { return areTwins(s, o) })
}

// changesTwice reports whether a command and its copy have both changed the lock, and one of them was late. The client
// may have given up that reply, although it got it.
func (x *failure) changesTwice(s *stepping.Step) bool {
	return slices.ContainsFunc(x.ran, func(o *stepping.Step) bool {
		if !areTwins(s, o) {
			return false
		}
		first, again := s, o
		if o.RanAt < s.RanAt {
			first, again = o, s
		}
		if !x.failedOrSlow(first) && !x.failedOrSlow(again) {
			return false
		}
		once, _ := x.change(first)
		twice, before := x.change(again)
		return once != nil && twice != nil && before == once
	})
}

func areTwins(a, b *stepping.Step) bool {
	return a != b && a.Op != 0 && a.Op == b.Op && a.Node == b.Node && a.Text == b.Text
}

func sentBlindly(first, again *stepping.Step) bool {
	return first.SentAt <= again.SentAt && first.Sent <= again.Sent && (first.Replied == 0 || first.Replied > again.Sent)
}
