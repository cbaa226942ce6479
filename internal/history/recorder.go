package history

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"
	"unicode/utf8"
)

// FlushEvery is the interval at which buffered events are written.
const FlushEvery = 50 * time.Millisecond

// flushSimulatedEvery replaces FlushEvery in virtual time, where that many seconds pass in a few milliseconds.
const flushSimulatedEvery = 5 * time.Second

// MaxSize is the maximum size of a history, in bytes. A run also keeps it in memory.
const MaxSize = 256 << 20

var maxSize int64 = MaxSize // a variable, so that tests can set a lower limit

var errFull = fmt.Errorf("the file has reached its limit of %d MiB or %d events: make the workers send fewer events, or shorten the run", MaxSize>>20, maxEvents)

// MaxText is the maximum length of a text in an event, in bytes. Hosts may send longer texts.
const MaxText = 4 << 10

// short cuts a text that is too long.
func short(s string) string {
	if len(s) <= MaxText {
		return s
	}
	end := MaxText
	for !utf8.RuneStart(s[end]) {
		end--
	}
	return fmt.Sprintf("%s… (cut, %d bytes in all)", s[:end], len(s))
}

// Recorder writes the history of a run. Its methods are safe for concurrent use. It keeps the
// first write error, which Err and Close return. A run with such an error must not be judged.
type Recorder struct {
	mu    sync.Mutex
	w     *bufio.Writer // nil for NewMemory
	line  bytes.Buffer
	json  *encoder // writes to line
	event Event    // the encoder gets this copy, so that no caller's event moves to the heap
	keep  *History // if not nil, the recorder also stores all events here
	// Threads lists the hosts that are threads of one process. A server cannot tell which of them
	// sent a command. Set it before the first event.
	Threads []string
	// OnEvent, if set, sees each event in order. It must not call the recorder. Set it before the first event.
	OnEvent func(*Event)
	ended   bool
	header  Header
	now     func() time.Time
	start   time.Time
	seq     int64
	size    int64 // the size of all events, in bytes
	op      int64
	err     error
	failed  chan struct{}
	stop    chan struct{}
	done    chan struct{}
}

// NewRecorder writes the header and starts the run's clock. It flushes to w
// every FlushEvery until Close; w stays open.
func NewRecorder(w io.Writer, h Header) (*Recorder, error) {
	h.Format, h.Version = Format, Version
	r := &Recorder{
		w: bufio.NewWriterSize(w, 64<<10), header: h, now: time.Now, start: time.Now(),
		failed: make(chan struct{}), stop: make(chan struct{}), done: make(chan struct{}),
	}
	r.json = newEncoder(&r.line)
	if err := newEncoder(r.w).Encode(h); err != nil {
		return nil, err
	}
	if err := r.w.Flush(); err != nil {
		return nil, fmt.Errorf("write history: %w", err)
	}
	go r.flusher()
	return r, nil
}

// Keep makes the recorder also store the history in h. Call it before the first event.
func (r *Recorder) Keep(h *History) {
	h.Header, r.keep = r.header, h
}

// Add stamps e with the next sequence number and the time, writes it, and returns it as
// written. It drops all events after End.
func (r *Recorder) Add(e Event) Event {
	r.Put(&e)
	return e
}

// Put is like Add, but stamps e in place to avoid a copy.
func (r *Recorder) Put(e *Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ended { // a library may still finish operations that were given up
		return
	}
	r.seq++
	e.Seq, e.T = r.seq, r.now().Sub(r.start)
	if e.Kind == Record && len(r.Threads) > 0 {
		r.anyThread(e)
	}
	if r.header.System == External {
		e.noteSent()
	}
	e.Owner, e.Code, e.Text = short(e.Owner), short(e.Code), short(e.Text)
	if r.w != nil {
		r.line.Reset()
		r.event = *e
		r.setErr(r.json.Encode(&r.event))
	}
	r.size += int64(r.line.Len())
	if r.size > maxSize || r.w != nil && r.seq > maxEvents {
		r.ended = true
		r.setErr(errFull)
		return
	}
	r.ended = e.Kind == End
	if r.OnEvent != nil {
		r.OnEvent(e)
	}
	if r.w != nil {
		_, err := r.w.Write(r.line.Bytes())
		r.setErr(err)
	}
	if r.keep != nil {
		r.keep.Events = append(r.keep.Events, *e)
		r.keep.Complete = e.Kind == End
	}
}

// anyThread adds all threads to the hosts that may have made a change, if one thread is among these
// hosts. A server cannot tell the threads of one process apart.
func (r *Recorder) anyThread(e *Event) {
	hosts := append([]string{e.Host}, e.Change.Maybe...)
	if !slices.ContainsFunc(hosts, func(h string) bool { return slices.Contains(r.Threads, h) }) {
		return
	}
	hosts = append(hosts[1:], r.Threads...)
	slices.Sort(hosts)
	e.Host, e.Change.Sent, e.Change.Maybe = "", 0, slices.Compact(hosts)
}

// Last returns the number of the last event and the current time of the run.
func (r *Recorder) Last() (seq int64, now time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.seq, r.now().Sub(r.start)
}

// NextOp returns a new operation number.
func (r *Recorder) NextOp() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.op++
	return r.op
}

// Flush writes all buffered events.
func (r *Recorder) Flush() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.w != nil {
		r.setErr(r.w.Flush())
	}
	return r.err
}

// Err returns the first write error, if there was one.
func (r *Recorder) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.err
}

// Failed returns a channel that is closed at the first write error.
func (r *Recorder) Failed() <-chan struct{} { return r.failed }

// Close flushes and stops the recorder. It does not close the writer.
func (r *Recorder) Close() error {
	if r.w != nil {
		close(r.stop)
		<-r.done
	}
	return r.Flush()
}

func (r *Recorder) flusher() {
	defer close(r.done)
	every := FlushEvery
	if r.header.Model > 0 {
		every = flushSimulatedEvery
	}
	t := time.NewTicker(every)
	defer t.Stop()
	for {
		select {
		case <-r.stop:
			return
		case <-t.C:
			_ = r.Flush() // the error is kept, and returned by Err and Close
		}
	}
}

func (r *Recorder) setErr(err error) {
	if err != nil && r.err == nil {
		r.err = fmt.Errorf("write history: %w", err)
		close(r.failed)
	}
}
