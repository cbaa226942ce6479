package hammer

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"

	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/clean"
)

// meter shows how far a call has come. On a terminal it redraws the counters, from the answers that the workers get.
// Elsewhere it writes how long the call takes, and then a line twice a minute.
type meter struct {
	to           io.Writer
	columns      int // 0 if to is no terminal
	began, shown time.Time
	end          chan struct{}
	ended        sync.WaitGroup
	isStopping   bool // only the goroutine that draws uses it

	mu       sync.Mutex
	before   tally.Result  // a copy of the counts before this round
	tails    map[int]*tail // by the index of the row
	estimate estimate
	// past is the planned time of the earlier rounds, and length that of a run of this one. waves is as in Plan.waves.
	past, length time.Duration
	waves        int
	share        float64 // as shown last, at the time filled
	filled       time.Time
	step         string        // after the rounds
	later        time.Duration // of the steps after that one
	lines        int           // on the terminal now
	invites      bool          // see invite
}

func startMeter(interrupt <-chan struct{}, r *tally.Result, e estimate, to io.Writer, columns int) *meter {
	now := time.Now()
	e.began, e.moved = now, now
	m := &meter{to: cmp.Or(to, io.Discard), columns: columns, estimate: e, began: now, shown: now, end: make(chan struct{})}
	m.follow(r, "", nil, 0, 0)
	if columns == 0 && !e.isSimulated {
		fmt.Fprintln(m.to, answer.Takes(e.planned+e.after, e.ifSlow))
	}
	m.invites = r.Staging != nil
	if columns > 0 { // a screen would remove the codes that move the cursor
		m.to = clean.Behind(m.to)
	}
	m.draw()
	m.ended.Go(func() {
		for {
			select {
			case <-time.After(250 * time.Millisecond):
				m.invite()
				m.draw()
				m.log()
			case <-interrupt:
				interrupt = nil
				m.replace("")
				m.isStopping = true
				fmt.Fprintln(m.to, "Stopping, and saving the result so far.")
			case <-m.end:
				return
			}
		}
	})
	return m
}

func (m *meter) stop() {
	close(m.end)
	m.ended.Wait()
	m.forget()
	m.replace("")
}

// follow ends the last round, and begins to read the histories of the next. Its runs take some waves of some length.
func (m *meter) follow(r *tally.Result, dir string, jobs []*job, length time.Duration, waves int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.forget()
	m.before = r.Copy()
	m.past += time.Duration(m.waves) * m.length
	m.length, m.waves = length, waves
	m.estimate.advance(m.past, time.Now())
	m.estimate.planned = max(m.estimate.planned, m.past+time.Duration(waves)*length)
	m.tails = map[int]*tail{}
	for _, j := range jobs {
		isItsRow := func(row *tally.Row) bool { return row.Lock == j.lock.name && row.Guard == j.guard }
		m.tails[slices.IndexFunc(r.Rows, isItsRow)] = &tail{job: j, path: filepath.Join(dir, j.key.Path(), results.HistoryFile)}
	}
}

// expectControls adds the time of the controls, which the first announcement could not include.
func (m *meter) expectControls(length time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.estimate.planned = m.past + length
	if m.columns == 0 && !m.estimate.isSimulated {
		fmt.Fprintln(m.to, answer.ControlsTake(length))
	}
}

// followYear shows the simulation of the estimate, of whose guessed time some is done. Its pace has nothing to do with
// that of the rounds.
func (m *meter) followYear(lock string, done, guessed time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	if !m.estimate.isGuessed {
		m.estimate = estimate{isGuessed: true, began: now, moved: now}
	}
	m.step = "Simulating the annual estimate of " + lock + "."
	m.estimate.planned, m.estimate.after = guessed, m.later
	m.estimate.advance(done, now)
}

// expectLater sets the time of the work that comes after the next steps.
func (m *meter) expectLater(length time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.later = length
}

// followWait shows a step that takes about a given time.
func (m *meter) followWait(step string, length time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.share = 0 // an earlier step may have taken itself for the last
	m.step, m.estimate = step, estimate{planned: length, after: m.later, isWaiting: true, began: time.Now()}
}

// progress takes the slowest run of a round. If its runs follow each other, it takes their mean.
func (m *meter) progress() answer.Progress {
	p := answer.Progress{Doing: m.step, Runs: map[int]answer.Glimpse{}}
	slowest, sum := m.length, time.Duration(0)
	for _, i := range slices.Sorted(maps.Keys(m.tails)) {
		t := m.tails[i]
		t.read()
		p.Runs[i] = t.Glimpse
		if t.noun != "" {
			p.Doing = cmp.Or(p.Doing, "Fault: "+t.noun+".") // the other runs get the same faults
		}
		position := t.position(m.length)
		if m.estimate.isSimulated {
			position = min(t.latest, m.length)
		}
		slowest = min(slowest, position)
		sum += position
	}
	now := time.Now()
	switch n := time.Duration(len(m.tails)); {
	case n == 0:
	case m.waves > 1, m.estimate.isSimulated:
		m.estimate.advance(m.past+time.Duration(m.waves)*sum/n, now)
	default:
		m.estimate.advance(m.past+slowest, now)
	}
	p.Left, p.Spread = m.estimate.left(now), m.estimate.spread()
	if p.Left > 0 {
		m.fill(now, p.Left)
	}
	p.Share = m.share
	return p
}

// fill moves the bar. If it is ahead of the work, it neither goes back nor stands still, but spreads its rest over the time left.
func (m *meter) fill(now time.Time, left time.Duration) {
	shareSince := func(t time.Time) float64 { return 1 - left.Seconds()/(now.Sub(t)+left).Seconds() }
	if share := shareSince(m.began); share >= m.share {
		m.share = share
	} else {
		m.share += (1 - m.share) * shareSince(m.filled)
	}
	m.filled = now
}

// log tells a reader without a terminal that a call goes on.
func (m *meter) log() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.columns > 0 {
		return
	}
	if p := m.progress(); time.Since(m.shown) >= 30*time.Second {
		m.shown = time.Now()
		fmt.Fprintln(m.to, p.Line())
	}
}

func (m *meter) forget() {
	for _, t := range m.tails {
		_ = t.file.Close() // it was only read, or never opened
	}
	m.tails = nil
}

// invite tells the user of --redis when all runs have begun.
func (m *meter) invite() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.invites || len(m.tails) == 0 {
		return
	}
	for _, t := range m.tails {
		t.read()
		if !t.hasAnswer {
			return
		}
	}
	m.invites = false
	m.replace("")
	fmt.Fprintf(m.to, "The workers run until about %s, and then until each has had the lock once more. Start your failover now.\n", time.Now().Add(m.before.Settings.For).Format(time.TimeOnly))
}

func (m *meter) draw() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.columns == 0 || m.isStopping {
		return
	}
	rows := 24
	if f, isFile := m.to.(*os.File); isFile {
		if _, height, err := term.GetSize(int(f.Fd())); err == nil && height > 0 {
			rows = height
		}
	}
	m.replace(answer.SoFar(&m.before, m.progress(), m.columns, rows))
}

// replace writes text over the lines that the meter wrote last.
func (m *meter) replace(text string) {
	erase := ""
	if m.lines > 0 {
		erase = "\r" + strings.Repeat("\x1b[A\x1b[2K", m.lines) // line by line: tmux keeps a screen that is cleared at once
	}
	fmt.Fprint(m.to, erase+text) // one write, so that nothing flickers
	m.lines = strings.Count(text, "\n")
}
