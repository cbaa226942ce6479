package outage

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
)

// Saw says what the client gave the job that had been late for longest at a time, as in "an acquire got no answer for
// 20 s". It returns "" if no job was late.
func (m *Meter) Saw(t time.Duration) string {
	i := slices.IndexFunc(m.late, func(x job) bool { return x.late[0].From <= t && t <= x.To })
	if i < 0 {
		return ""
	}
	x := m.late[i]
	for _, o := range slices.Backward(m.callsOf(x, t)) {
		call, returned := lockCalls[o.Call.Do], m.r.ReturnTime(o)
		switch waited := min(returned, t) - o.Call.T; {
		case returned <= t && o.HasError():
			return fmt.Sprintf("%s failed with %q", call, o.ErrorText())
		case waited > (t-x.From)/2:
			return call + " got no answer for " + duration.Long(waited)
		}
	}
	return "the client refused the lock, and gave no error"
}

var lockCalls = map[history.Do]string{history.Acquire: "an acquire", history.Release: "a release"}

// LateAt returns the workers whose job was late at a time, and that were not absent just before it.
func (m *Meter) LateAt(t time.Duration) (workers []string) {
	for _, x := range m.late {
		if x.late[0].From <= t && t <= x.To && !m.absent[x.worker].Meets(t-1, t-1) {
			workers = append(workers, x.worker)
		}
	}
	slices.SortFunc(workers, facts.ByNumber)
	return slices.Compact(workers)
}
