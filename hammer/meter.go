package hammer

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"lockchaos/faults"
	"lockchaos/hammer/internal/answer"
	"lockchaos/hammer/internal/plan"
	"lockchaos/hammer/internal/tally"
	"lockchaos/history"
	"lockchaos/report/clean"
	"lockchaos/results"
)

// meter shows the counts while the rounds run. On a terminal it redraws them, from the answers that the workers get.
// Elsewhere it writes how long the call takes, and for a long call its progress, twice a minute.
type meter struct {
	to           io.Writer
	columns      int // 0 if to is no terminal
	expected     time.Duration
	began, shown time.Time
	end          chan struct{}
	ended        sync.WaitGroup

	mu      sync.Mutex
	before  tally.Result  // a copy of the counts before this round
	tails   map[int]*tail // by the index of the row
	lines   int           // on the terminal now
	invites bool          // see invite
}

func startMeter(interrupt <-chan struct{}, r *tally.Result, expected time.Duration, to io.Writer, columns int) *meter {
	m := &meter{to: cmp.Or(to, io.Discard), columns: columns, expected: expected, began: time.Now(), shown: time.Now(), end: make(chan struct{})}
	m.follow(r, "", nil)
	if columns == 0 && expected > 0 {
		fmt.Fprintln(to, answer.Takes(expected))
	}
	m.invites = r.Staging != nil
	if screen, ok := to.(*clean.Screen); ok && columns > 0 { // it would remove the codes that move the cursor
		m.to = screen.To
	}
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

// follow begins to read the histories of a round.
func (m *meter) follow(r *tally.Result, dir string, jobs []*job) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.forget()
	m.before = r.Copy()
	m.tails = map[int]*tail{}
	for _, j := range jobs {
		m.tails[slices.Index(r.Rows, j.row)] = &tail{path: filepath.Join(dir, j.key.Path(), results.HistoryFile)}
	}
}

// log tells a reader without a terminal that a long call goes on.
func (m *meter) log() {
	m.mu.Lock()
	defer m.mu.Unlock()
	isLong := m.expected == 0 || m.expected > 3*time.Minute || m.before.IsRandom()
	if m.columns > 0 || !isLong || time.Since(m.shown) < 30*time.Second {
		return
	}
	m.shown = time.Now()
	begun := 0
	for _, t := range m.tails {
		if _, err := os.Stat(filepath.Dir(t.path)); err == nil {
			begun++
		}
	}
	fmt.Fprintln(m.to, answer.Progress(&m.before, begun, len(m.tails), time.Since(m.began), m.fault()))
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
		if t.added+int64(t.refused) == 0 {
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
	if m.columns == 0 {
		return
	}
	now := m.before.Copy()
	for i, t := range m.tails {
		t.read()
		now.Rows[i].Added += t.added
		now.Rows[i].Value += t.value
		now.Rows[i].Refused += t.refused
	}
	m.replace(answer.SoFar(&now, m.expected, time.Since(m.began), m.fault(), m.columns))
}

// fault names the latest fault of the first run that has had one, or returns "". The other runs get the same faults.
func (m *meter) fault() string {
	for _, i := range slices.Sorted(maps.Keys(m.tails)) {
		t := m.tails[i]
		t.read()
		if t.fault != "" {
			return t.fault
		}
	}
	return ""
}

// replace writes text over the lines that the meter wrote last.
func (m *meter) replace(text string) {
	if m.lines > 0 {
		fmt.Fprintf(m.to, "\r\x1b[%dA\x1b[J", m.lines)
	}
	fmt.Fprint(m.to, text)
	m.lines = strings.Count(text, "\n")
}

// tail counts the answers of the resource in a history that is being written.
type tail struct {
	path  string
	file  *os.File
	lines *bufio.Reader
	begun []byte // a line that is not complete yet

	added, value int64
	refused      int
	fault        string // the noun of the latest one
}

func (t *tail) read() {
	if t.file == nil {
		f, err := os.Open(t.path)
		if err != nil { // the run has not begun
			return
		}
		t.file, t.lines = f, bufio.NewReader(f)
	}
	for {
		part, err := t.lines.ReadBytes('\n')
		t.begun = append(t.begun, part...)
		if err != nil {
			return
		}
		t.count(t.begun)
		t.begun = t.begun[:0]
	}
}

// count decodes only the lines that count. Each other line would take time from the runs.
func (t *tail) count(line []byte) {
	has := func(text string) bool { return bytes.Contains(line, []byte(text)) }
	isWrite := has(`"kind":"return","do":"write"`)
	switch {
	case has(`"result":"refused"`) && (isWrite || has(`"kind":"return","do":"read"`)):
		t.refused++
	case isWrite && has(`"result":"ok"`):
		var e struct{ Value int64 }
		_ = json.Unmarshal(line, &e) // the recorder has written it
		t.added++
		t.value = e.Value
	case has(`"kind":"fault"`) && has(`"step":"start"`):
		var e struct{ Fault history.FaultStep }
		_ = json.Unmarshal(line, &e) // as above
		k, _ := faults.Find(e.Fault.Name)
		t.fault = k.Noun
		if staged := plan.Find(e.Fault.Row); staged != nil && staged != plan.Random {
			t.fault = staged.Row
		}
	}
}
