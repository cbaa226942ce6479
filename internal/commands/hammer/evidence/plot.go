package evidence

import (
	"slices"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/plan"
)

// Plot is the course of one run, or of several in a row.
type Plot struct {
	Length time.Duration `json:"length"`
	Step   time.Duration `json:"step"`
	Points []Point       `json:"points"`
	// Wrong has the time in milliseconds and the value of each wrong write. A long call keeps one for each step.
	Wrong [][2]int64 `json:"wrong,omitempty"`
	// Downtimes is empty if the plot is Crowded.
	Downtimes []Downtime `json:"standstills,omitempty"`
	// Bands is empty if the plot is Crowded: it has too many faults to show them.
	Bands   []Band `json:"bands,omitempty"`
	Crowded bool   `json:"crowded,omitempty"`
}

// Point has the accepted writes and the value at the end of one step. Its third number is unused.
type Point [3]int64

func (p Point) Added() int64 { return p[0] }
func (p Point) Value() int64 { return p[1] }

// Band is a fault with a proven effect, until it has healed.
type Band struct {
	Kind string        `json:"kind"`
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
}

// Downtime is a time in which the work was down or stuck.
type Downtime struct {
	Outcome trial.Outcome `json:"outcome"`
	From    time.Duration `json:"from"`
	To      time.Duration `json:"to"`
}

const (
	firstStep = 100 * time.Millisecond
	maxPoints = 500
	maxBands  = 50
)

// newPlot takes the shortest step that covers a time with maxPoints. Each longer step is twice a shorter one.
func newPlot(length time.Duration) Plot {
	step := firstStep
	for length/step >= maxPoints {
		step *= 2
	}
	return Plot{Length: length, Step: step, Points: make([]Point, length/step+1)}
}

// Plot returns the course of the run.
func (s *Source) Plot() Plot {
	p := newPlot(s.v.Progress.Until)
	for i, e := range s.lock.Resource.Accepted {
		t, value := s.r.TimeOfEffect(e), s.r.Rules.Shown(e.Event.Value)
		p.Points[min(t, p.Length)/p.Step] = Point{int64(i + 1), value}
		if s.lock.Resource.Harm(e) > 0 {
			p.Wrong = append(p.Wrong, [2]int64{t.Milliseconds(), value})
		}
	}
	for i := 1; i < len(p.Points); i++ {
		if p.Points[i].Added() < p.Points[i-1].Added() { // no write came in this step
			p.Points[i] = p.Points[i-1]
		}
	}
	for _, t := range s.v.Trials {
		if k := plan.KindOf(t); t.TookEffect && k != nil && k != plan.Random { // random faults would cover the plot
			p.Bands = append(p.Bands, Band{k.Name, t.From, t.End()})
		}
		if t.Scripted != nil && (t.Work == trial.Down || t.Work == trial.Stuck) {
			p.Downtimes = append(p.Downtimes, Downtime{t.Work, t.Late.From, t.Late.End()})
		}
	}
	return p
}

// Append returns the plot with that of a further run behind it. base has the counts of the earlier runs.
func (p Plot) Append(next Plot, base Point) Plot {
	sum := newPlot(p.Length + next.Length)
	filled := sum.place(p, 0, Point{}, 0)
	sum.place(next, p.Length, base, filled)
	sum.ThinOut()
	if p.Crowded || len(sum.Bands) > maxBands {
		sum.Bands, sum.Downtimes, sum.Crowded = nil, nil, true
	}
	return sum
}

// place copies a plot into p, from the time start and the counts of base on. filled is the last point of p so far,
// before and after the call.
func (p *Plot) place(part Plot, start time.Duration, base Point, filled int) int {
	for i, point := range part.Points {
		last := min(time.Duration(i+1)*part.Step-1, part.Length)
		for to := int((start + last) / p.Step); filled < to; filled++ {
			p.Points[filled+1] = p.Points[filled]
		}
		p.Points[filled] = Point{base.Added() + point.Added(), base.Value() + point.Value()}
	}
	for _, w := range part.Wrong {
		p.Wrong = append(p.Wrong, [2]int64{start.Milliseconds() + w[0], base.Value() + w[1]})
	}
	for _, s := range part.Downtimes {
		p.Downtimes = append(p.Downtimes, Downtime{s.Outcome, start + s.From, start + s.To})
	}
	for _, b := range part.Bands {
		p.Bands = append(p.Bands, Band{b.Kind, start + b.From, start + b.To})
	}
	return filled
}

// ThinOut limits the marks of wrong writes.
func (p *Plot) ThinOut() {
	step := max(1, p.Step.Milliseconds())
	isSameStep := func(a, b [2]int64) bool { return a[0]/step == b[0]/step }
	if len(p.Wrong) > maxPoints {
		p.Wrong = slices.CompactFunc(p.Wrong, isSameStep)
	}
}
