package stepping

import (
	"fmt"
	"slices"

	"lockchaos/internal/history"
)

// Edit is one way to make a schedule smaller.
type Edit struct {
	without  int // the place of a deviation that goes, from 1
	host     int
	gone     []int // the positions of calls that go
	plain    []int // those of calls that lose their settings
	hostGoes bool
	unthread bool // the last host gets its own client
}

// Spelled returns the schedule with the calls of its situation, which Edits needs. hosts is Subject.Hosts.
func (s Schedule) Spelled(can history.Abilities, hosts int) Schedule {
	for _, x := range situations(can, hosts) {
		if x.name == s.Situation && !s.Generated() {
			s.Calls = x.String()
		}
	}
	return s
}

// Edits returns the legal edits of a schedule with calls, the largest first.
func (s Schedule) Edits(can history.Abilities) (all []Edit) {
	c, _ := parseCallers(s.Calls) // the schedule has run
	for i, d := range s.Deviations {
		if d.Kind != Arrival && s.Depth() > 1 {
			all = append(all, Edit{without: i + 1})
		}
	}
	for host, program := range c.programs {
		all = append(all, Edit{host: host, hostGoes: true, gone: Span(0, len(program))})
		for _, gone := range removals(program) {
			all = append(all, Edit{host: host, gone: gone})
		}
		for i, a := range program {
			if a.plain() != a {
				all = append(all, Edit{host: host, plain: []int{i}})
			}
		}
	}
	if c.threaded {
		all = append(all, Edit{unthread: true})
	}
	seen := map[string]bool{}
	all = slices.DeleteFunc(all, func(e Edit) bool {
		edited, legal := s.Edited(can, e)
		text := fmt.Sprint(edited)
		known := seen[text]
		seen[text] = true
		return known || !legal
	})
	slices.SortStableFunc(all, func(a, b Edit) int { return len(b.gone) - len(a.gone) })
	return all
}

func (a act) plain() act {
	return act{do: a.do, read: a.read, only: a.only, hit: a.hit, renewals: a.renewals}
}

// without returns the schedule without the deviations that edits remove, and without their arrivals.
func (s Schedule) without(edits []Edit) Schedule {
	var rest []Deviation
	places := map[int]int{}
	for i, d := range s.Deviations {
		of, stays := places[d.Of]
		goes := slices.ContainsFunc(edits, func(e Edit) bool { return e.without == i+1 })
		if goes || d.Kind == Arrival && !stays {
			continue
		}
		if d.Kind == Arrival {
			d.Of = of
		}
		places[i] = len(rest)
		rest = append(rest, d)
	}
	s.Deviations = rest
	return s
}

// Edited returns the schedule after some edits. It keeps its deviations, but may reach them in another order of
// the grants. legal is false if the calls break the grammar, or if one that a deviation hits is gone.
func (s Schedule) Edited(can history.Abilities, edits ...Edit) (_ Schedule, legal bool) {
	s = s.without(edits)
	old, _ := parseCallers(s.Calls) // the schedule has run
	c := callers{threaded: old.threaded && !slices.ContainsFunc(edits, func(e Edit) bool { return e.unthread })}
	deviations, placed := slices.Clone(s.Deviations), 0
	for host, program := range old.programs {
		all := joined(edits, host)
		if all.hostGoes {
			c.threaded = c.threaded && host != 0 && host != len(old.programs)-1
			continue
		}
		var rest []act
		for i, a := range program {
			if slices.Contains(all.gone, i) {
				continue
			}
			if slices.Contains(all.plain, i) {
				a = a.plain()
			}
			wanted := a
			a.only, a.hit, a.renewals = "", false, false
			for k, d := range s.Deviations {
				if d.Host == host && d.Act == i && d.Kind != Arrival {
					a = wanted
					deviations[k].Host = len(c.programs)
					deviations[k].Act = len(rest)
					placed++
				}
			}
			rest = append(rest, a)
		}
		c.programs = append(c.programs, rest)
	}
	for k, d := range deviations {
		if d.Kind == Arrival {
			deviations[k].Host, placed = deviations[d.Of].Host, placed+1
		}
	}
	return Schedule{Situation: s.Situation, Calls: c.String(), Deviations: deviations}, placed == len(deviations) && c.check(can) == nil
}

// joined adds up the edits of one host.
func joined(edits []Edit, host int) (all Edit) {
	for _, e := range edits {
		if e.host == host {
			all.gone, all.plain, all.hostGoes = append(all.gone, e.gone...), append(all.plain, e.plain...), all.hostGoes || e.hostGoes
		}
	}
	return all
}

// Span returns the numbers from first to end-1.
func Span(first, end int) (list []int) {
	for i := first; i < end; i++ {
		list = append(list, i)
	}
	return list
}

// closing names the call that ends each call that opens something.
var closing = map[history.Do]history.Do{history.Acquire: history.Release, history.Reenter: history.Leave, takeOther: releaseOther}

// removals returns sets of positions that may go together: the whole program, all its extends, a call with all
// up to its end, a call with only its end, a tick with its extend, and each single call.
func removals(program []act) (all [][]int) {
	all = append(all, Span(0, len(program)), slices.DeleteFunc(Span(0, len(program)), func(i int) bool { return program[i].do != history.Extend }))
	for i, a := range program {
		all = append(all, []int{i})
		end := slices.IndexFunc(program[i:], func(o act) bool { return o.do == closing[a.do] })
		if end > 0 {
			all = append(all, Span(i, i+end+1), []int{i, i + end})
		}
		if a == work && i+1 < len(program) && program[i+1].do == history.Extend {
			all = append(all, []int{i, i + 1})
		}
	}
	return slices.DeleteFunc(all, func(gone []int) bool { return len(gone) == 0 })
}
