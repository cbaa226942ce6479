package hammer

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/history"
)

// tail reads a history while it is written.
type tail struct {
	path  string
	file  *os.File
	lines *bufio.Reader
	begun []byte // a line that is not complete yet

	job    *job
	row    int           // its index in the result
	length time.Duration // as planned
	opened time.Time

	answer.Glimpse
	hasAnswer bool          // from the resource
	latest    time.Duration // the run's time at the last decoded line
	// These describe the latest fault.
	noun string
	try  int
}

func (t *tail) read() {
	if t.file == nil {
		f, err := os.Open(t.path)
		if err != nil { // the run has not begun
			return
		}
		t.file, t.lines, t.opened = f, bufio.NewReaderSize(f, 64<<10), time.Now()
	}
	for {
		part, err := t.lines.ReadSlice('\n')
		t.begun = append(t.begun, part...)
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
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
	_, kind, _ := bytes.Cut(line, []byte(`"kind":`))
	is := func(text string) bool { return bytes.HasPrefix(kind, []byte(text)) }
	var e struct {
		T     time.Duration
		Value int64
		Fault history.FaultStep
	}
	decode := func() { _ = json.Unmarshal(line, &e) } // the recorder has written it
	switch {
	case is(`"return","do":"read"`):
		t.hasAnswer = true
	case is(`"return","do":"write"`):
		decode()
		if has(`"result":"ok"`) {
			t.Added, t.Value = t.Added+1, e.Value
		}
	case is(`"fault"`) && has(`"step":"start"`):
		decode()
		t.begin(e.Fault)
	}
	t.latest = max(t.latest, e.T)
}

func (t *tail) begin(f history.FaultStep) {
	k, _ := faults.Find(f.Name)
	t.noun, t.try = k.Noun, f.Try
	if staged := plan.Find(f.Row); staged != nil && staged != plan.Random {
		t.noun = staged.Title
	}
}

// position returns how much of its planned time the run has behind it. It stands still while the next fault is overdue.
func (t *tail) position() time.Duration {
	if t.file == nil {
		return 0
	}
	length := t.length
	for _, f := range t.job.round.faults[min(t.try, len(t.job.round.faults)):] {
		if f.Kind.AppliesTo(t.job.lock.target()) {
			length = f.At
			break
		}
	}
	return min(time.Since(t.opened), length)
}
