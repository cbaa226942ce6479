package stepping

import "slices"

// route follows the deviations of a job. After the last one, it collects those that can come next.
type route struct {
	Job
	points    []Point
	state     uint32      // see Point
	hits      []hit       // the deviations that have happened
	next      []Deviation // see Result
	reordered []Deviation // the same
}

func (r *route) done() int { return len(r.hits) }

func (r *route) rest() []Deviation { return r.Deviations[r.done():] }

func (r *route) ended() bool { return len(r.rest()) == 0 }

// passLock notes that a host has got or released the lock.
func (r *route) passLock(host int) { r.state = r.state*31 + uint32(host) + 1 }

// visit completes the name of a point to which the hosts have come.
func (r *route) visit(at Point) Point {
	named := at
	for _, earlier := range r.points {
		if earlier == at {
			named.Nth++
		}
	}
	r.points = append(r.points, at)
	named.State = r.state
	return named
}

func (r *route) offer(at Point, k Kind, sets []NodeSet) {
	d := Deviation{Point: at, Kind: k}
	if k == secondSwitch {
		d.Kind, d.Second = Switch, true
	}
	for _, nodes := range sets {
		d.Nodes = nodes
		r.next = append(r.next, d)
	}
}

// reach returns the next deviation, and whether it must happen at a point. With Job.AnyOrder, it ignores the
// order of the earlier grants, because random pauses and timeouts can change that order.
func (r *route) reach(at Point) (Deviation, bool) {
	d := r.rest()[0]
	if d.Point == at {
		return d, true
	}
	loose := d.Point
	loose.State = at.State
	if d.Kind == Arrival { // two acts can end at once
		loose.Nth = max(loose.Nth, at.Nth)
	}
	if loose != at || !r.AnyOrder {
		return d, false
	}
	r.reorder(at)
	return d, true
}

// reorder notes that the next deviation happens at another point than planned.
func (r *route) reorder(at Point) {
	if r.reordered == nil {
		r.reordered = slices.Clone(r.Deviations)
	}
	r.reordered[r.done()].Point = at
}

// arrives reports whether the schedule has an Arrival for a request.
func (r *route) arrives(l *lateness) bool { return slices.ContainsFunc(r.rest(), l.arrivesBy) }

// arrivesNext reports whether the next deviation is the arrival of a request.
func (r *route) arrivesNext(l *lateness) bool { return !r.ended() && l.arrivesBy(r.rest()[0]) }

func (l *lateness) arrivesBy(d Deviation) bool { return d.Kind == Arrival && d.Of == l.index }
