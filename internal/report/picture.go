package report

import (
	"slices"

	"lockchaos/checker"
	"lockchaos/checker/timeline"
	"lockchaos/internal/history"
)

// Picture returns the timeline to draw, or nil. It begins early enough to show the faults that caused the main finding.
func (t *RunSummary) Picture() *timeline.Timeline {
	tl := t.Timeline()
	if tl == nil || tl.Finding < 0 || t.Dir == "" || len(tl.Faults) == 0 {
		return tl
	}
	h, err := t.History()
	if err != nil || !h.Header.Judgeable() {
		return tl
	}
	isDrawn := func(e *history.Event) bool { return e.T >= tl.From }
	missing := slices.DeleteFunc(causingFaults(h, t.Verdict, tl), isDrawn)
	if len(missing) == 0 {
		return tl
	}
	v := *t.Verdict
	v.Findings = slices.Clone(v.Findings)
	main := &v.Findings[tl.Finding]
	for _, e := range missing {
		main.Events = append([]int64{e.Seq}, main.Events...)
	}
	wider, err := timeline.FromVerdict(h, &v)
	if err != nil {
		return tl
	}
	return wider
}

// causingFaults returns the steps of faults that the main finding or its causes name. A finding names no fault that
// acts through a failover, such as a crash of the master. The result is then the start of the last fault before the
// picture, unless that was over a lease earlier or the library is to blame.
func causingFaults(h *history.History, v *checker.Verdict, tl *timeline.Timeline) (steps []*history.Event) {
	var root checker.Finding
	for n, left := tl.Finding+1, len(v.Findings); n > 0 && n <= len(v.Findings) && left > 0; left-- { // a saved verdict may be damaged
		root = v.Findings[n-1]
		for i := range h.Events {
			if e := &h.Events[i]; e.Fault != nil && slices.Contains(root.Events, e.Seq) {
				steps = append(steps, e)
			}
		}
		n = root.Follows
	}
	if steps != nil || root.LibraryFault() {
		return steps
	}
	for i := range h.Events {
		e := &h.Events[i]
		isRecent := func(f timeline.Fault) bool { return f.ID == e.Fault.ID && f.To+tl.TTL >= tl.From }
		if e.T < tl.From && e.Fault != nil && e.Fault.Step == history.FaultStart && slices.ContainsFunc(tl.Faults, isRecent) {
			steps = []*history.Event{e}
		}
	}
	return steps
}
