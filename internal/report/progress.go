package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/clean"
)

// Status shows the progress of a command. On a terminal it redraws one line. Otherwise it writes a new line now and then.
type Status struct {
	w     io.Writer
	live  bool
	width int
	pace  time.Duration // the least time between two lines
	shown time.Time
}

// NewStatus returns a Status. live is set if w is a terminal of this width.
func NewStatus(w io.Writer, live bool, width int) *Status {
	return newStatus(w, live, width, 100*time.Millisecond, 10*time.Second)
}

func newStatus(w io.Writer, live bool, width int, livePace, logPace time.Duration) *Status {
	if live {
		return &Status{w: w, live: true, width: width, pace: livePace}
	}
	return &Status{w: w, width: width, pace: logPace, shown: time.Now()}
}

// Show calls line and shows its result, if it is time for that.
func (s *Status) Show(line func() string) {
	if time.Since(s.shown) < s.pace {
		return
	}
	s.shown = time.Now()
	if !s.live {
		fmt.Fprintln(s.w, line())
		return
	}
	text := []rune(clean.Text(line()))
	if len(text) >= s.width {
		text = append(text[:max(0, s.width-2)], '…')
	}
	redraw(s.w, string(text))
}

// Clear removes the line from a terminal.
func (s *Status) Clear() {
	if s.live {
		redraw(s.w, "")
	}
}

// meter is the Status of a known number of runs.
type meter struct {
	*Status
	total int
	began time.Time
	left  func() time.Duration // the remaining time; nil if the number of runs tells it
}

// meterPace is the time between two lines of a meter in a log.
const meterPace = 30 * time.Second

// show shows the number of finished runs and the remaining time. On a terminal, it appends the text
// in the parameter more.
func (m *meter) show(done int, more string) {
	m.Show(func() string {
		line := fmt.Sprintf("%d of %d done", done, m.total)
		if m.left != nil {
			line += fmt.Sprintf(", about %s left", m.left().Round(time.Second))
		} else if done > 0 {
			left := time.Since(m.began) * time.Duration(m.total-done) / time.Duration(done)
			line += fmt.Sprintf(", about %s left", left.Round(time.Second))
		}
		if m.live {
			line += more
		}
		return line
	})
}

// Progress shows the progress of a batch. If verbose is set, it prints a line for each run.
type Progress struct {
	*meter
	verbose bool

	mu         sync.Mutex
	done       int
	unexpected int
	running    []results.Key
}

// NewProgress returns a Progress that writes to w. live is set if w is a terminal. width is its
// width.
func NewProgress(w io.Writer, live bool, width int, verbose bool) *Progress {
	return &Progress{meter: &meter{Status: newStatus(w, live && !verbose, width, 0, meterPace), began: time.Now()}, verbose: verbose}
}

// Estimate sets the source of the remaining time, for runs of very different lengths.
func (p *Progress) Estimate(left func() time.Duration) { p.left = left }

// Planned sets the number of runs. A later call raises it.
func (p *Progress) Planned(runs int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	noun := "run"
	if p.total > 0 {
		noun = "more run"
	}
	if !p.live {
		fmt.Fprintf(p.w, "%s\n", count(runs-p.total, noun))
	}
	p.total = runs
}

// Started records that a run has started.
func (p *Progress) Started(k results.Key) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running = append(p.running, k)
	p.update()
}

// Finished reports the result of a try. If another try replaces this one, its run is not finished
// yet.
func (p *Progress) Finished(a *results.Assessment, took time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !a.Replaced {
		p.done++
		p.ended(a.First())
	}
	if !a.AsExpected {
		p.unexpected++
	}
	if p.done == p.total {
		p.Clear()
	} else {
		p.update()
	}
	if !p.verbose {
		return
	}
	verdict := ""
	switch {
	case !a.AsExpected:
		verdict = "NOT AS EXPECTED"
	case a.Replaced:
		verdict = "disturbed by the machine: repeated"
	}
	fmt.Fprintln(p.w, strings.TrimRight(fmt.Sprintf("%3d/%d  %-*s %-14s %5.1fs  %s", p.done, p.total, min(60, p.width-35), clean.Text(a.String()),
		strings.TrimSuffix(cellText(a), " !"), took.Seconds(), verdict), " "))
}

// Dropped records that a run was interrupted.
func (p *Progress) Dropped(k results.Key) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended(k)
	if p.update(); len(p.running) == 0 {
		p.Clear()
	}
}

// ended removes a run from the list of running ones. The caller must hold mu.
func (p *Progress) ended(key results.Key) {
	if i := slices.Index(p.running, key); i >= 0 {
		p.running = slices.Delete(p.running, i, i+1)
	}
}

// update shows the number of finished runs and the names of the running ones. The caller must hold
// mu.
func (p *Progress) update() {
	if p.verbose {
		return
	}
	names := make([]string, len(p.running))
	for i, k := range p.running {
		names[i] = k.String()
	}
	more := ""
	if p.unexpected > 0 {
		more = fmt.Sprintf(", %d not as expected", p.unexpected)
	}
	p.show(p.done, more+"; running: "+strings.Join(names, ", "))
}

// SweepProgress shows the progress of a sweep over seeds.
type SweepProgress struct{ *meter }

// NewSweepProgress writes the number of runs to w and returns a SweepProgress.
func NewSweepProgress(w io.Writer, live bool, width, total int) SweepProgress {
	fmt.Fprintf(w, "%s in the simulation\n", count(total, "run"))
	return SweepProgress{&meter{Status: newStatus(w, live, width, 100*time.Millisecond, meterPace), total: total, began: time.Now()}}
}

// Done reports the number of finished runs.
func (p SweepProgress) Done(runs int) { p.show(runs, "") }

// Shrinking shows the progress of the search for a smaller schedule. On a terminal it redraws one
// line. Otherwise it writes a line when faults or hosts were removed, or after maxSilentRuns runs.
type Shrinking struct {
	*Status
	faults int // the number of faults at the start

	left, hosts int // the number of faults and of hosts in the last line
	runs        int // the number of runs in the last line
}

// NewShrinking returns a Shrinking for a search that starts with s. kind is the finding to keep.
func NewShrinking(w io.Writer, live bool, width int, kind string, s *scenario.Scenario) *Shrinking {
	fmt.Fprintf(w, "shrinking a run with %s and %s that shows %s\n", count(len(s.Faults), "fault"), count(s.Hosts, "worker"), clean.Text(kind))
	return &Shrinking{Status: NewStatus(w, live, width), faults: len(s.Faults), left: len(s.Faults), hosts: s.Hosts}
}

// maxSilentRuns is the number of runs after which a new line is written in any case.
const maxSilentRuns = 100

// Tried reports the number of runs so far, and the smallest schedule that still has the finding.
func (s *Shrinking) Tried(runs int, best *scenario.Scenario) {
	line := fmt.Sprintf("%d of %d faults and %s left after %s", len(best.Faults), s.faults, count(best.Hosts, "worker"), count(runs, "run"))
	if s.live {
		s.Show(func() string { return line })
		return
	}
	if len(best.Faults) == s.left && best.Hosts == s.hosts && runs-s.runs < maxSilentRuns {
		return
	}
	s.left, s.hosts, s.runs = len(best.Faults), best.Hosts, runs
	fmt.Fprintln(s.w, line)
}

// redraw replaces the last line of a terminal.
func redraw(w io.Writer, line string) {
	fmt.Fprint(clean.Behind(w), "\r\x1b[K"+line)
}
