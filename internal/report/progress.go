package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/progress"
	"lockchaos/internal/text/clean"
)

// Progress tells a display about the runs of a batch.
type Progress struct {
	*progress.Display
	verbose bool
	columns int

	mu                      sync.Mutex
	done, total, unexpected int
	running                 []string
}

// NewProgress returns a Progress that writes to w. columns is the width of a terminal, or 0. If verbose is set, it
// prints a line for each run.
func NewProgress(w io.Writer, columns int, verbose bool) *Progress {
	return &Progress{Display: progress.New(w, columns, progress.Counted), verbose: verbose, columns: columns}
}

// RunsDone returns the status of a known number of runs.
func RunsDone(done, total int) progress.Status {
	return progress.Status{Done: float64(done), Planned: float64(total), Counts: fmt.Sprintf("%d of %d done", done, total)}
}

// Planned sets the number of runs. A later call raises it.
func (p *Progress) Planned(runs int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	noun := "run"
	if p.total > 0 {
		noun = "more run"
	}
	p.Log(count(runs-p.total, noun))
	p.total = runs
}

// Started records that a run has started.
func (p *Progress) Started(k results.Key) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running = append(p.running, k.String())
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
	p.Say(strings.TrimRight(fmt.Sprintf("%3d/%d  %-*s %-14s %5.1fs  %s", p.done, p.total, min(60, cmp.Or(p.columns, 120)-35), clean.Text(a.String()),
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
	if i := slices.Index(p.running, key.String()); i >= 0 {
		p.running = slices.Delete(p.running, i, i+1)
	}
}

// update shows the number of finished runs and the names of the running ones. The caller must hold
// mu.
func (p *Progress) update() {
	s := RunsDone(p.done, p.total)
	if p.unexpected > 0 {
		s.Counts += fmt.Sprintf(", %d not as expected", p.unexpected)
	}
	if len(p.running) > 0 {
		s.Hint = "Running: " + strings.Join(p.running, ", ")
	}
	p.Show(s)
}
