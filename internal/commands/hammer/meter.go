package hammer

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/report/progress"
	"lockchaos/internal/text/lists"
)

// meter tells the display how far a call has come. It takes the counters from the answers that the workers get.
type meter struct {
	display *progress.Display
	end     chan struct{}
	ended   sync.WaitGroup

	mu     sync.Mutex
	before tally.Result // a copy of the counts before this round
	tails  []*tail
	pace   progress.Pace
	work   progress.Work
	// past is the planned time of the earlier rounds, and length that of this one.
	past, length time.Duration
	step         string        // after the rounds
	counts       string        // see followSimulation
	later        time.Duration // of the steps after that one
	invites      bool          // see invite
}

// newMeter says how long the call takes. r has its rows.
func (p *Plan) newMeter(r *tally.Result, batch runner.Batch, to io.Writer, columns int) *meter {
	rounds, after := p.mode.duration(batch), p.expectedYear()+p.expectedSearch(batch)
	m := &meter{pace: progress.Timed, work: progress.Work{Planned: rounds.Seconds(), After: after}, before: r.Copy(), invites: r.Staging != nil}
	if batch.IsSimulated() {
		m.pace = progress.Simulated
	}
	if m.display = progress.New(to, columns, m.pace); m.pace == progress.Timed {
		m.display.Log(answer.Takes(rounds+after, p.timeForSlowClient()))
	}
	return m
}

// start reads the histories until stop or an interrupt.
func (m *meter) start(interrupt <-chan struct{}) {
	m.end = make(chan struct{})
	m.ended.Go(func() {
		defer m.display.Clear()
		for {
			m.refresh()
			select {
			case <-time.After(250 * time.Millisecond):
			case <-interrupt:
				m.display.Clear()
				m.display.Say("Stopping, and saving the result so far.")
				return
			case <-m.end:
				return
			}
		}
	})
}

func (m *meter) stop() {
	close(m.end)
	m.ended.Wait()
	m.forget()
}

// tailsOf returns a reader for the history of each job.
func (t *test) tailsOf(jobs []*job) []*tail {
	return lists.Map(jobs, func(j *job) *tail {
		row := slices.Index(t.result.counts.Rows, t.rowOf(j))
		return &tail{job: j, row: row, length: usualStart + t.takes(j), path: filepath.Join(t.batch.Dir, j.key.Path(), results.HistoryFile)}
	})
}

// follow ends the last round, and begins to read the histories of the next, which has a planned length.
func (m *meter) follow(r *tally.Result, tails []*tail, length time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.forget()
	m.before, m.tails = r.Copy(), tails
	m.past += m.length
	m.length = length
	m.work.Done = m.past.Seconds()
	m.work.Planned = max(m.work.Planned, (m.past + length).Seconds())
}

// expectControls adds the time of the controls, which the first announcement could not include.
func (m *meter) expectControls(length time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.work.Planned = (m.past + length).Seconds()
	if m.pace != progress.Simulated {
		m.display.Log(answer.ControlsTake(length))
	}
}

// followSimulation shows a step in the simulation. guessed is the expected time of all its work, and done the part of
// that time which is finished. If counts is not "", the display shows it instead of a percentage.
func (m *meter) followSimulation(step, counts string, done, guessed time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pace != progress.Guessed {
		m.pace = progress.Guessed
		m.display.Begin(m.pace)
	}
	m.step, m.counts = step, counts
	m.work = progress.Work{Done: done.Seconds(), Planned: guessed.Seconds(), After: m.later}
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
	m.step, m.counts = step, ""
	m.pace = progress.Waiting
	m.work = progress.Work{Planned: length.Seconds(), After: m.later}
	m.display.Begin(m.pace)
}

// refresh shows how much of their planned time the runs of a round have behind them.
func (m *meter) refresh() {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := progress.Status{Work: m.work, Counts: m.counts, Doing: m.step, Hint: "Ctrl-C ends the test."}
	runs := map[int]answer.Glimpse{}
	var done, planned time.Duration
	for _, t := range m.tails {
		t.read()
		runs[t.row] = answer.Glimpse{Added: runs[t.row].Added + t.Added, Value: runs[t.row].Value + t.Value}
		position := t.position()
		if m.pace == progress.Simulated {
			position = min(t.latest, t.length)
		}
		if t.noun != "" && position < t.length {
			s.Doing = cmp.Or(s.Doing, "Fault: "+t.noun+".")
		}
		done, planned = done+position, planned+t.length
	}
	if planned > 0 {
		s.Done = m.past.Seconds() + m.length.Seconds()*done.Seconds()/planned.Seconds()
	}
	s.Table = answer.WritesSoFar(&m.before, runs)
	m.invite()
	m.display.Show(s)
}

func (m *meter) forget() {
	for _, t := range m.tails {
		_ = t.file.Close() // it was only read, or never opened
	}
	m.tails = nil
}

// invite tells the user of --redis when all runs have begun. The caller must hold mu.
func (m *meter) invite() {
	if !m.invites || len(m.tails) == 0 {
		return
	}
	for _, t := range m.tails {
		if !t.hasAnswer {
			return
		}
	}
	m.invites = false
	m.display.Say(fmt.Sprintf("The workers run until about %s, and then until each has had the lock once more. Start your failover now.", time.Now().Add(m.before.Settings.For).Format(time.TimeOnly)))
}
