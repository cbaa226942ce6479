package oracle

import (
	"io"
	"slices"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"

	"lockchaos/checker/facts"
	"lockchaos/internal/text/duration"
)

// Clash has a few holds of a lock for which Porcupine has found no legal order. It can be drawn without its history.
type Clash struct {
	// Property is PropertyMutex if the leases overlap, and otherwise PropertyWork.
	Property string `json:"property"`
	Permits  int    `json:"permits"`
	// Holds ends with that of the rival.
	Holds []Hold `json:"holds"`
}

// Hold is an interval of a worker. Call, Start and End are positions in the history.
type Hold struct {
	Worker   string        `json:"worker"`
	IsReader bool          `json:"reader,omitempty"`
	Call     int64         `json:"call"`
	Start    int64         `json:"start"`
	End      int64         `json:"end"`
	From     time.Duration `json:"from"`
	To       time.Duration `json:"to"`
}

// IsOfLeases reports whether two leases were valid at once. Otherwise a worker used the data without one.
func (c *Clash) IsOfLeases() bool { return c.Property == PropertyMutex }

// Clashes returns a function that lets Porcupine check only the holds that overlap a rival's grant. That function
// returns nil unless they are illegal.
func Clashes(r *facts.Run, l *facts.Lock) func(rival *facts.Grant) *Clash {
	candidates := map[int][]*Clash{} // by the index of the rival
	add := func(property string, intervals []facts.Interval) {
		holders := r.Admits(intervals)
		for excess, open := range holders.Excess {
			c := &Clash{Property: property, Permits: holders.N}
			for _, s := range append(slices.Clone(open), excess) {
				c.Holds = append(c.Holds, Hold{r.Grants[s.Grant].Host, s.Shared, s.Call, s.Start, s.End, s.StartT, s.EndT})
			}
			candidates[excess.Grant] = append(candidates[excess.Grant], c)
		}
	}
	index := sync.OnceFunc(func() {
		add(PropertyMutex, l.Promises)
		add(PropertyWork, r.Working(l))
	})
	return func(rival *facts.Grant) *Clash {
		index()
		for _, c := range candidates[rival.Index] {
			if porcupine.CheckOperationsTimeout(holdersModel(c.Permits), c.operations(), Limits{}.withDefaults().PorcupineLimit) == porcupine.Illegal {
				return c
			}
		}
		return nil
	}
}

// operations has a lock and an unlock for each hold. Their times are only ranks, so that all clashes begin at 0.
func (c *Clash) operations() []porcupine.Operation {
	var positions []int64
	for _, h := range c.Holds {
		positions = append(positions, h.Call, h.Start, h.End)
	}
	slices.Sort(positions)
	rank := func(p int64) int64 { return int64(slices.Index(positions, p)) }
	var intervals []*facts.Interval
	for _, h := range c.Holds {
		intervals = append(intervals, &facts.Interval{Call: rank(h.Call), Start: rank(h.Start), End: rank(h.End), Shared: h.IsReader})
	}
	return holderOperations(intervals, 0)
}

// Shown is a clash in a picture.
type Shown struct {
	*Clash
	Title string
}

// DrawClashes writes Porcupine's page for some clashes, one below the other. They must have the same Permits. The
// caption stands below them.
func DrawClashes(all []Shown, caption string, w io.Writer) error {
	var (
		ops    []porcupine.Operation
		parts  [][]porcupine.Operation
		titles []porcupine.Annotation
		rows   []string
	)
	labels := map[any][2]string{} // of the lock and the unlock of each interval
	for _, c := range all {
		part := c.operations()
		titles = append(titles, porcupine.Annotation{ClientId: len(rows), End: int64(3 * len(c.Holds)), Description: c.Title})
		rows = append(rows, "")
		for i, h := range c.Holds {
			part[2*i].ClientId, part[2*i+1].ClientId = len(rows), len(rows)
			labels[part[2*i].Input] = [2]string{"locks at " + inMilliseconds(h.From), "unlocks at " + inMilliseconds(h.To)}
			rows = append(rows, h.Worker)
		}
		ops, parts = append(ops, part...), append(parts, part)
	}
	m := describe(holdersModel(all[0].Permits), nil)
	m.Partition = func([]porcupine.Operation) [][]porcupine.Operation { return parts }
	m.DescribeOperation = func(input, output any) string {
		if output == locking {
			return labels[input][0]
		}
		return labels[input][1]
	}
	_, info := porcupine.CheckOperationsVerbose(m, ops, Limits{}.withDefaults().PorcupineLimit)
	info.AddAnnotations(titles)
	return frame{Heading: "Porcupine: two workers had the lock at once", Caption: caption, Rows: rows}.Write(w, m, info)
}

func inMilliseconds(t time.Duration) string { return duration.Exact(t.Round(time.Millisecond)) }
