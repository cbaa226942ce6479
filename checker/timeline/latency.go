package timeline

import (
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// Latency is how long the operations of one kind took, over the whole run.
type Latency struct {
	Name string        `json:"name"` // acquire granted, acquire refused, extend, release
	N    int           `json:"n"`
	P50  time.Duration `json:"p50"`
	P90  time.Duration `json:"p90"`
	P99  time.Duration `json:"p99"`
	Max  time.Duration `json:"max"`
	// Bars divides the run into equal parts. Parts without an operation of this kind are left
	// out.
	Bars []LatencyBar `json:"bars"`
}

// LatencyBar is one part of the run.
type LatencyBar struct {
	Interval
	N      int           `json:"n"`
	Median time.Duration `json:"median"`
	Max    time.Duration `json:"max"`
}

// bars is the number of parts of a run.
const bars = 30

func latencies(r *facts.Run) []Latency {
	names := []string{"acquire granted", "acquire refused", "extend", "release"}
	took := map[string][]*facts.Op{}
	for _, o := range r.Ops {
		if o.Ret == nil {
			continue
		}
		switch o.Call.Do {
		case history.Acquire:
			if o.Result() == history.OK {
				took[names[0]] = append(took[names[0]], o)
			} else {
				took[names[1]] = append(took[names[1]], o)
			}
		case history.Extend, history.Release:
			took[string(o.Call.Do)] = append(took[string(o.Call.Do)], o)
		}
	}
	all := []Latency{}
	for _, name := range names {
		if len(took[name]) > 0 {
			all = append(all, latency(r, name, took[name]))
		}
	}
	return all
}

// latency summarises operations, which must be in the order of their calls.
func latency(r *facts.Run, name string, ops []*facts.Op) Latency {
	d := durations(ops)
	l := Latency{Name: name, N: len(d), P50: checker.Quantile(d, 50), P90: checker.Quantile(d, 90), P99: checker.Quantile(d, 99), Max: d[len(d)-1]}
	begin := firstCall(r)
	part := max((r.End().T-begin)/bars, 1)
	for i := 0; i < len(ops); {
		n := (ops[i].Call.T - begin) / part
		from := i
		for i < len(ops) && (ops[i].Call.T-begin)/part == n {
			i++
		}
		d := durations(ops[from:i])
		l.Bars = append(l.Bars, LatencyBar{Interval{begin + n*part, begin + (n+1)*part}, len(d), checker.Quantile(d, 50), d[len(d)-1]})
	}
	return l
}

func durations(ops []*facts.Op) []time.Duration {
	d := make([]time.Duration, len(ops))
	for i, o := range ops {
		d[i] = o.Took()
	}
	slices.Sort(d)
	return d
}
