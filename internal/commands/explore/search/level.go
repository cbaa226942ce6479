package search

import (
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"lockchaos/internal/commands/explore/bug"
	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/nearest"
)

// level is the state of the search for one number of deviations.
type level struct {
	results.Level
	frontier
	depth         int
	generated     bool // it has the generated callers, with and without a deviation
	planned, done int  // without arrivals
	running       int
	room          int // how many schedules it may keep for the next level
	below         []branch
	deeper        int // schedules of the next level
	cutShort      bool
}

type finished struct {
	job Job
	*Outcome
	level *level
	err   error
}

// level runs all schedules with this number of deviations, and the others beside them.
func (s *search) level(ctx context.Context, depth int, others ...*level) {
	l := &level{depth: depth, planned: s.planned, room: cmp.Or(s.keep, maxKept), frontier: frontier{kept: s.kept.clone()}}
	if depth == 0 {
		l.roots = []stepping.Schedule{*cmp.Or(s.root, &stepping.Schedule{Situation: stepping.Contention})}
	}
	s.runLevels(ctx, append([]*level{l}, others...))
	s.planned = l.deeper
	switch {
	case depth == 0:
		s.kept = queues{anyOther: byNovelty(l.below)}
	case l.deeper <= l.room:
		s.kept = newQueues(l.below)
	}
	s.report.Levels = append(s.report.Levels, l.Level)
}

// runLevels runs the jobs of some levels side by side, and completes their counts.
func (s *search) runLevels(ctx context.Context, levels []*level) {
	done, since := make(chan finished), time.Now()
	for running := 0; ; running-- {
		for running < max(s.Jobs, 1) && s.startJob(ctx, levels, done) {
			running++
		}
		if running == 0 {
			break
		}
		f := <-done
		s.waited += callersShare(levels, running, time.Since(since))
		since = time.Now()
		s.endJob(f)
		s.showProgress(levels)
	}
	for _, l := range levels {
		l.NotRun = 0
		if l.cutShort {
			l.estimate()
			l.NotRun = max(l.NotRun, 1)
		}
	}
}

// startJob starts a job of the level that has the fewest under way. It reports whether any level had one.
func (s *search) startJob(ctx context.Context, levels []*level, done chan<- finished) bool {
	for _, l := range slices.SortedStableFunc(slices.Values(levels), func(a, b *level) int { return a.running - b.running }) {
		job, ok := l.nextJob(ctx)
		if !ok {
			continue
		}
		l.running++
		isLast := l.depth == s.Depth || l.deeper > l.room || l.generated
		job.Leaf = l.depth > 0 && job.Depth() == l.depth && isLast
		go func() {
			o, err := s.try(ctx, job)
			done <- finished{job, o, l, err}
		}()
		return true
	}
	return false
}

func (s *search) endJob(f finished) {
	l := f.level
	l.running--
	if f.err != nil {
		l.cutShort = true
		s.stop(f.err)
	} else {
		s.count(l, f)
	}
	if l.depth > 0 && l.deeper > l.room { // the next level will not use them
		l.below = nil
	}
	l.estimate()
}

// showProgress reports the sum of the levels, under the name of the first.
func (s *search) showProgress(levels []*level) {
	if s.Progress == nil {
		return
	}
	sum := sumOf(lists.Map(levels, func(l *level) results.Level { return l.Level })...)
	depth := levels[0].depth
	if levels[0].generated {
		depth = CallersDepth
	}
	s.Progress(depth, sum, s.found)
}

// nextJob returns the job to start now.
func (l *level) nextJob(ctx context.Context) (Job, bool) {
	if l.cutShort {
		return Job{}, false
	}
	job, ok := l.pop()
	l.cutShort = ok && ctx.Err() != nil
	return job, ok && !l.cutShort
}

// estimate assumes that the schedules to come have as many arrivals as those so far.
func (l *level) estimate() {
	l.NotRun = 0
	l.NotRun = max(0, l.planned-l.done) * max(l.Total(), 1) / max(l.done, 1)
}

// count adds a schedule to its level, and plans those that follow from it.
func (s *search) count(l *level, f finished) {
	ds, inner := f.job.Deviations, f.job.Depth() < l.depth
	s.report.Hosts = max(s.report.Hosts, f.Hosts)
	s.report.Caveats = union(s.report.Caveats, f.Caveats)
	if f.RealTime != "" {
		s.report.RealTime++
		s.report.Trouble = cmp.Or(s.report.Trouble, f.RealTime)
	}
	switch isFirst := len(ds) == 0 && f.job.Situation == stepping.Contention && s.root == nil; {
	case isFirst && f.Unseen:
		s.stop(errEnough)
	case isFirst:
		s.planSituations(l, f)
	}
	isNew := !inner || l.generated
	if isNew && (len(ds) == 0 || ds[len(ds)-1].Cost() > 0) {
		l.done++
	}
	accepted := !slices.ContainsFunc(f.Faults, func(c cause.Cause) bool { return !s.accepts(c) })
	s.enter(l, f, isNew, accepted)
	if f.conclusive() && (accepted || f.leavesElectionWorking()) && s.only.hasSituation(f.job.Situation) {
		s.branchOut(l, f, inner)
	}
}

// enter counts the outcome of a schedule. It is not new if an earlier level has counted it.
func (s *search) enter(l *level, f finished, isNew, accepted bool) {
	doubt, diverged := &s.report.Doubt, &s.report.FirstDiverged
	if l.generated {
		doubt, diverged = &s.report.Callers.Doubt, new(string)
	}
	switch {
	case f.Doubt != "":
		l.Unclear++
		*doubt = cmp.Or(*doubt, f.Doubt)
	case f.Diverged:
		l.Diverged++
		*diverged = cmp.Or(*diverged, f.job.Describe())
	case isNew:
		l.Ran++
		s.keepLongest(f)
		s.report.Reordered += min(len(f.Reordered), 1)
		l.Faulty += min(len(f.Faults), 1)
		if accepted {
			l.Accepted += min(len(f.Faults), 1)
		}
		for _, c := range f.Faults {
			s.sight(c)
		}
		if l.generated && len(f.job.Deviations) == 0 {
			s.report.Callers.Programs++
		}
	}
}

// sight counts a schedule for its cause.
func (s *search) sight(c cause.Cause) {
	t := s.tallies[pairOf(c)]
	if t == nil {
		t = &tally{seen: time.Since(s.report.Started)}
		s.tallies[pairOf(c)] = t
	}
	t.count++
	t.triggers = union(t.triggers, []string{c.Trigger.Kind})
	if c.Bug.AddsToDo() {
		t.toDos = union(t.toDos, []bug.Advice{c.Bug.ToDo})
	}
	if c.Distant {
		t.distant++
	}
	if name := cmp.Or(c.Bug.Name, c.Name); !s.accepts(c) && !slices.Contains(s.found, name) {
		s.found = append(s.found, name)
		s.announce(c)
	}
}

// announce passes the case of a cause to Search.Confirmed.
func (s *search) announce(c cause.Cause) {
	early := &Report{Subject: s.Subject, Started: s.report.Started, Levels: []results.Level{{NotRun: 1}}}
	s.mu.Lock()
	if i := s.report.find(pairOf(c)); i >= 0 {
		early.Cases = []Case{s.report.Cases[i]}
	}
	s.mu.Unlock()
	if s.Confirmed != nil && early.Cases != nil {
		s.Confirmed(early)
	}
}

// planSituations adds the other situations. Only the first schedule can tell what the lock announces.
func (s *search) planSituations(l *level, f finished) {
	if f.Can != nil {
		s.can = *f.Can
	}
	var err error
	if l.depth == 0 && f.Situations != nil {
		s.only, err = newSelection(s.Only, f.Situations, nearest.Instead)
	}
	if err != nil {
		s.stop(err)
		return
	}
	for _, name := range f.Situations[min(1, len(f.Situations)):] {
		if s.only.hasSituation(name) {
			l.roots, l.planned = append(l.roots, stepping.Schedule{Situation: name}), l.planned+1
		}
	}
}

// branchOut plans the schedules that follow from f. inner is set if f has fewer deviations than its level.
func (s *search) branchOut(l *level, f finished, inner bool) {
	now := branch{from: f.job.Schedule, inherited: slices.Concat(f.job.inherited, f.Faults), scenes: f.Scenes}
	later := now
	for _, d := range f.Next {
		switch {
		case !s.allows(f.job, d):
			f.Deeper -= d.Cost()
		case inner || d.Cost() == 0:
			now.next = append(now.next, d)
		default:
			later.next = append(later.next, d)
		}
	}
	l.push(now)
	if l.generated && inner {
		l.planned += len(now.next)
	}
	if !inner {
		l.deeper += f.Deeper
	}
	if len(later.next) > 0 {
		l.below = append(l.below, later)
	}
}

// allows reports whether a deviation may follow a job.
func (s *search) allows(job Job, d stepping.Deviation) bool {
	if s.Allow != nil && !s.Allow(d) || !s.only.hasKind(d.Kind) {
		return false
	}
	s.only.met = true
	return len(job.Deviations) > 0 || job.Generated() || s.owns(job.With(d))
}

// owns reports whether a schedule with one deviation, and so all below it, belongs to this shard.
func (s *search) owns(first stepping.Schedule) bool {
	sum := crc32.ChecksumIEEE(fmt.Append(nil, first))
	s.report.Tree += sum
	return s.Shard == nil || s.Shard.Contains(int(sum>>1))
}
