package tally

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/history"
)

// Plot is the course of one run, or of several in a row.
type Plot struct {
	Length time.Duration `json:"length"`
	Step   time.Duration `json:"step"`
	Points []Point       `json:"points"`
	// Bands is empty if the plot is Crowded: it has too many faults to show them.
	Bands   []Band `json:"bands,omitempty"`
	Crowded bool   `json:"crowded,omitempty"`
}

// Point has the accepted writes and the value at the end of one step. Its third number is the longest time that a
// worker needed to get the lock in this step, in milliseconds.
type Point [3]int64

func (p Point) Added() int64        { return p[0] }
func (p Point) Value() int64        { return p[1] }
func (p Point) Wait() time.Duration { return time.Duration(p[2]) * time.Millisecond }

// Band is a fault with a proven effect.
type Band struct {
	Kind string        `json:"kind"`
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
}

const (
	firstStep = 100 * time.Millisecond
	maxPoints = 500
	maxBands  = 40
)

// stepFor returns the shortest step that covers a time with maxPoints. Each longer step is twice a shorter one.
func stepFor(length time.Duration) time.Duration {
	step := firstStep
	for length/step >= maxPoints {
		step *= 2
	}
	return step
}

func (c *counter) plot() Plot {
	p := Plot{Length: c.workEnd()}
	p.Step = stepFor(p.Length)
	p.Points = make([]Point, p.Length/p.Step+1)
	at := func(t time.Duration) *Point { return &p.Points[min(t, p.Length)/p.Step] }
	for i, e := range c.lock.Resource.Accepted {
		point := at(c.r.TimeOf(e.After))
		point[0], point[1] = int64(i+1), c.r.Rules.Shown(e.Event.Value)
	}
	for i := 1; i < len(p.Points); i++ {
		if p.Points[i].Added() == 0 { // no write came in this step
			p.Points[i] = p.Points[i-1]
		}
	}
	asking := map[string]time.Duration{} // by host: its first try since its last grant
	for _, o := range c.lock.Acquires {
		asking[o.Call.Host] = cmp.Or(asking[o.Call.Host], o.Call.T)
		if o.Result() == history.OK {
			point := at(o.Ret.T)
			point[2] = max(point[2], (o.Ret.T - asking[o.Call.Host]).Milliseconds())
			delete(asking, o.Call.Host)
		}
	}
	for i := range c.faults {
		if f := &c.faults[i]; f.flaw() == nil {
			p.Bands = append(p.Bands, c.band(f))
		}
	}
	return p
}

// workEnd returns the time of the last call of a worker.
func (c *counter) workEnd() time.Duration {
	if len(c.r.Ops) == 0 {
		return 0
	}
	return c.r.Ops[len(c.r.Ops)-1].Call.T
}

func (c *counter) band(f *fault) Band {
	return Band{f.kind.Name, f.Start.T, cmp.Or(f.Heal, f.Start).T}
}

// addPlot appends the plot of a run. The counts must not have this run yet.
func (c *Counts) addPlot(run *Counts) {
	old, next := c.Plot, run.Plot
	if c.Runs == 0 {
		c.Plot = next
		return
	}
	p := Plot{Length: old.Length + next.Length, Bands: old.Bands, Crowded: old.Crowded}
	p.Step = stepFor(p.Length)
	p.Points = make([]Point, p.Length/p.Step+1)
	filled := 0
	place := func(part Plot, start time.Duration, base Point) {
		for i, point := range part.Points {
			last := min(time.Duration(i+1)*part.Step-1, part.Length)
			for to := int((start + last) / p.Step); filled < to; filled++ {
				p.Points[filled+1] = Point{p.Points[filled].Added(), p.Points[filled].Value()}
			}
			p.Points[filled] = Point{base.Added() + point.Added(), base.Value() + point.Value(), max(p.Points[filled][2], point[2])}
		}
	}
	place(old, 0, Point{})
	place(next, old.Length, Point{c.Added, c.Value})
	for _, b := range next.Bands {
		p.Bands = append(p.Bands, Band{b.Kind, old.Length + b.From, old.Length + b.To})
	}
	if c.Runs == 1 {
		c.first = &old
	}
	if p.Crowded || len(p.Bands) > maxBands {
		p.Bands, p.Crowded, c.FirstPlot = nil, true, c.first
	}
	c.Plot = p
}

// Timeline shows the seconds around an incident. Its times are milliseconds since the start of the run.
type Timeline struct {
	From  int64  `json:"from"`
	To    int64  `json:"to"`
	Fault *Band  `json:"fault,omitempty"`
	Lanes []Lane `json:"lanes"`
	// Values has the time and the new value of each accepted write. Wrong and Refused have the times of the writes
	// that made the data wrong, and of the refused operations.
	Values  [][2]int64 `json:"values"`
	Wrong   []int64    `json:"wrong,omitempty"`
	Refused []int64    `json:"refused,omitempty"`
}

// Lane has the start and the end of each time in which a worker worked as a holder. Shared has those that overlap
// the work of another.
type Lane struct {
	Worker string     `json:"worker"`
	Alone  [][2]int64 `json:"alone,omitempty"`
	Shared [][2]int64 `json:"shared,omitempty"`
}

// maxMarks limits the marks of one sort in a timeline. The timeline ends before the first grant beyond it.
const maxMarks = 400

func (c *counter) timeline(x *clash, working []facts.Interval) Timeline {
	from, to := x.from, x.to
	t := Timeline{}
	if x.fault != nil {
		t.Fault = new(c.band(x.fault))
		if from-t.Fault.To < c.r.Tolerance.Lockout { // otherwise the incident would be too small to see
			from = min(from, t.Fault.From)
		}
	}
	margin := max((to-from)/8, 100*time.Millisecond)
	from, to = max(from-margin, 0), to+margin
	shown := slices.DeleteFunc(slices.Clone(working), func(s facts.Interval) bool { return s.EndT < from || s.StartT > to })
	if len(shown) > maxMarks {
		shown, to = shown[:maxMarks], shown[maxMarks].StartT
	}
	t.From, t.To, t.Lanes = from.Milliseconds(), to.Milliseconds(), c.lanes(shown)
	for _, e := range c.r.Ledger {
		at := c.r.TimeOf(e.After)
		if e.Op.Ret != nil { // a write that was held up takes effect just before its answer
			at = max(at, min(e.Op.Ret.T, c.r.TimeOf(e.Before)))
		}
		switch ms := at.Milliseconds(); {
		case at < from || at > to:
		case e.Event.Result != history.OK:
			t.Refused = append(t.Refused, ms)
		case e.Event.Do == history.Write:
			t.Values = append(t.Values, [2]int64{ms, c.r.Rules.Shown(e.Event.Value)})
			if c.harm(e) > 0 {
				t.Wrong = append(t.Wrong, ms)
			}
		}
	}
	return t
}

func (c *counter) lanes(working []facts.Interval) (lanes []Lane) {
	shared := map[int]bool{}
	for s, open := range c.r.Admits(working).Excess {
		for _, o := range open {
			shared[s.Grant], shared[o.Grant] = true, true
		}
	}
	for _, s := range working {
		host := c.r.Grants[s.Grant].Host
		i := slices.IndexFunc(lanes, func(l Lane) bool { return l.Worker == host })
		if i < 0 {
			i, lanes = len(lanes), append(lanes, Lane{Worker: host})
		}
		span := [2]int64{s.StartT.Milliseconds(), s.EndT.Milliseconds()}
		if shared[s.Grant] {
			lanes[i].Shared = append(lanes[i].Shared, span)
		} else {
			lanes[i].Alone = append(lanes[i].Alone, span)
		}
	}
	slices.SortFunc(lanes, func(a, b Lane) int { return cmp.Or(len(a.Worker)-len(b.Worker), cmp.Compare(a.Worker, b.Worker)) })
	return lanes
}
