package answer

import (
	"cmp"
	"fmt"
	"slices"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/history"
)

// This file draws one failure with and without its guard: two clients, and the data between them.

type example struct {
	Title    string
	Sketches []*sketch
}

// sketch shows the steps of two holders in one run, from top to bottom.
type sketch struct {
	Title  string
	Result Entry
	Hosts  [2]string
	Steps  []step
	Holds  []hold
	Height int
}

type step struct {
	Side, Y     int // Side is 0 for the first holder, and 1 for its rival
	Words, Tone string
	// Do is set for a step at the data, which is drawn as an arrow.
	Do history.Do

	position int64
}

// hold is the bar of a client, from its grant to its last step.
type hold struct{ Side, From, To int }

// The measures of a sketch, in the units of its viewBox.
const sketchTop, stepHeight = 28, 15

// exampleCell returns a cell whose damage the advised guard has prevented, or nil.
func exampleCell(t *result.Table) (*result.Cell, result.Guard) {
	g, _ := advisedGuard(t)
	for _, l := range slices.Concat(usable(t), t.Locks) {
		for _, c := range l.PlainestFirst() {
			alone, guarded := c.Data[t.Guards[0].Name], c.Data[g.Name]
			if alone.Damage > 0 && alone.Page != "" && guarded.Page != "" && !guarded.Idle {
				return c, g
			}
		}
	}
	return nil, g
}

// example returns nil if the two runs are not saved.
func (e *evidence) example() *example {
	t := e.table
	c, advised := exampleCell(t)
	if c == nil {
		return nil
	}
	x := &example{Title: c.Column.Label() + ": " + c.Row.Title}
	for _, g := range []result.Guard{t.Guards[0], advised} {
		s := e.sketch(c.Data[g.Name].Page)
		if s == nil {
			return nil
		}
		s.Title = "With " + guardName(t, g)
		x.Sketches = append(x.Sketches, s)
	}
	return x
}

func (e *evidence) sketch(page string) *sketch {
	saved := e.open(page)
	if saved == nil {
		return nil
	}
	h, err := saved.History()
	if err != nil {
		return nil
	}
	r, err := facts.New(h)
	if err != nil {
		return nil
	}
	first, rival := rivalsOf(r)
	if rival == nil {
		return nil
	}
	s := &sketch{Hosts: [2]string{first.Host, rival.Host}, Result: damageOf(saved.Verdict)}
	s.Result.Page = page
	s.Steps = slices.Concat(holderSteps(r, first, 0), holderSteps(r, rival, 1), causeSteps(r, first, rival))
	s.layOut()
	return s
}

// rivalsOf returns the first holder that used the data after another client had got the lock, and that client.
func rivalsOf(r *facts.Run) (first, rival *facts.Grant) {
	for _, l := range r.Locks {
		for _, e := range r.Effects(l) {
			if later := r.Superseded(e); later != nil {
				return e.Grant, later
			}
		}
	}
	return nil, nil
}

func damageOf(v *checker.Verdict) Entry {
	for _, f := range v.Findings {
		if checker.Damage(f.ID) {
			return Entry{Text: "WRONG", Detail: f.Words, Tone: bad}
		}
	}
	e := Entry{Text: "right", Detail: "The lock failed here too, but the data took no damage", Tone: good}
	if v.Counts.Refused > 0 {
		e.Detail += ". The guard may refuse either client, so your code must handle that"
	}
	return e
}

func holderSteps(r *facts.Run, g *facts.Grant, side int) []step {
	all := []step{{Side: side, Words: "gets the lock", position: g.Returned()}}
	for _, l := range r.Locks {
		for _, e := range where(r.Effects(l), func(e facts.Effect) bool { return e.Grant == g }) {
			s := step{Side: side, Do: e.Do, position: e.After}
			switch value := r.Rules.Shown(e.Value); {
			case !e.OK:
				s.Words, s.Tone = fmt.Sprintf("its %s is refused", e.Do), good
			case e.Do == history.Read:
				s.Words = fmt.Sprintf("reads %d", value)
			default:
				s.Words = fmt.Sprintf("writes: the value is %d", value)
			}
			all = append(all, s)
		}
	}
	return all
}

// causeSteps returns the faults and the end of the lease that let the rival in.
func causeSteps(r *facts.Run, first, rival *facts.Grant) (all []step) {
	for _, f := range r.Faults {
		if !f.Acted(r, 0, rival.Returned()) {
			continue
		}
		words := "fault: " + f.Name
		if f.Stops(first.Host) {
			words = "is paused"
		}
		all = append(all, step{Words: words, Tone: bad, position: facts.Pos(f.Start)})
	}
	if n := len(first.Promise); n > 0 && first.Promise[n-1].End < rival.Returned() {
		all = append(all, step{Words: "loses the lock, and does not know", Tone: bad, position: first.Promise[n-1].End})
	}
	return all
}

func (s *sketch) layOut() {
	slices.SortStableFunc(s.Steps, func(a, b step) int { return cmp.Compare(a.position, b.position) })
	s.Holds = []hold{{Side: 0}, {Side: 1}}
	s.Height = sketchTop
	for i := range s.Steps {
		x := &s.Steps[i]
		x.Y = s.Height
		s.Height += stepHeight
		if isCause := x.Tone == bad; !isCause {
			bar := &s.Holds[x.Side]
			bar.From, bar.To = cmp.Or(bar.From, x.Y-stepHeight/2), x.Y+stepHeight/2
		}
	}
}
