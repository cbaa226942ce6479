package explore

import (
	"time"

	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/progress"
)

// warmUp is the number of schedules of a level that do not count for the pace, because they also start processes.
const warmUp = 20

// follow returns the Progress of a plan, or nil. A search that ignores most bugs cannot say that there is none, so it
// must not set namesBugs.
func (o Options) follow(namesBugs bool) func(depth int, l results.Level, found []string) {
	if o.Progress == nil {
		return nil
	}
	began, level, mark := time.Now(), 0, 0
	return func(depth int, l results.Level, found []string) {
		done := l.Total() - l.NotRun
		if depth != level || done <= warmUp {
			level, mark = depth, done
			o.Progress.Begin(progress.Counted)
		}
		s := progress.Status{Done: float64(done - mark), Planned: float64(max(1, l.Total()-mark))}
		if s.Counts, s.Doing = search.ProgressWords(depth, l); namesBugs {
			s.Doing += " " + search.BugsSoFar(found)
		}
		if depth > 1 && o.Spare > 0 {
			s.Deadline = began.Add(o.Spare)
		} else if o.For > 0 {
			s.Deadline = began.Add(o.For)
		}
		o.Progress.Show(s)
	}
}
