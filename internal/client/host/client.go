package host

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"lockchaos/internal/sys/rawio"
	"lockchaos/internal/text/excerpt"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/redact"
)

// MaxLine is the longest line of the protocol, in bytes.
const MaxLine = 1 << 20

// MaxEvents is the maximum number of events that a host may send without a reply between them. It
// limits the size of the history, which keeps every event.
const MaxEvents = 10_000

// MaxOwner is the longest owner value, in bytes.
const MaxOwner = 1024

// ErrLimit is wrapped by the error of a host that was ended because it used too many resources.
var ErrLimit = errors.New("its process exceeded a limit")

// ErrProtocol is wrapped by the error of a host that breaks the protocol.
var ErrProtocol = errors.New("the adapter broke the protocol")

// ErrEnded is wrapped by the error of a host whose output has ended.
var ErrEnded = errors.New("its process has ended")

// Client is a Host that is connected by two pipes. It is the harness's side of the line protocol.
type Client struct {
	name      string
	events    func(Event)
	isAdapter atomic.Bool // see Init.IsAdapter

	writing     chan struct{} // allows only one writer at a time
	in          io.WriteCloser
	quickIn     *rawio.Stream // writes to in
	eventsInRow int           // number of events since the last reply; used only by read

	mu      sync.Mutex
	waiting map[int64]waiter
	expired map[int64]bool // requests that timed out, so a late reply to them is no error
	err     error
	done    chan struct{}
}

var _ Host = (*Client)(nil)

// NewClient returns a client for the host with this standard input and output. events is called for
// each event of the host, in order. It must not block.
func NewClient(name string, stdin io.WriteCloser, stdout io.Reader, events func(Event)) *Client {
	c := &Client{
		name: name, events: events, in: stdin, quickIn: rawio.Of(stdin), writing: make(chan struct{}, 1),
		waiting: map[int64]waiter{}, expired: map[int64]bool{}, done: make(chan struct{}),
	}
	go c.read(rawio.Of(stdout))
	return c
}

// waiter is a call of Do that waits for its reply.
type waiter struct {
	heard func(Reply)
	reply chan Reply
	init  *Init
}

// Do sends a request and waits for its reply.
func (c *Client) Do(ctx context.Context, r Request) (Reply, error) {
	ch := make(chan Reply, 1)
	if err := c.expect(r.ID, waiter{r.OnReply, ch, r.Init}); err != nil {
		return Reply{}, err
	}
	if err := c.send(ctx, r); err != nil {
		if !c.stopWaiting(r.ID) { // the reply has already arrived
			return <-ch, nil
		}
		return Reply{}, err
	}
	select {
	case reply := <-ch:
		return reply, nil
	case <-c.done:
		select { // the last line may have been our reply
		case reply := <-ch:
			return reply, nil
		default:
			return Reply{}, c.Err()
		}
	case <-ctx.Done():
		if !c.stopWaiting(r.ID) {
			return <-ch, nil
		}
		err := ctx.Err()
		if cause := context.Cause(ctx); cause != err {
			err = fmt.Errorf("%w: %w", cause, err)
		}
		return Reply{}, fmt.Errorf("worker %s: no reply to %s %d: %w", c.name, r.Op, r.ID, err)
	}
}

// Done is closed when the host's output has ended, or when the host has violated the protocol.
func (c *Client) Done() <-chan struct{} { return c.done }

// Err says why Done was closed.
func (c *Client) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// Close asks the host to end and waits for the end of its output, or for ctx.
func (c *Client) Close(ctx context.Context) error {
	go func() { // do not wait: a stopped host may have a full pipe
		_ = c.send(ctx, Request{Op: OpClose}) // the host may have ended already
		_ = c.in.Close()
	}()
	select {
	case <-c.done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("worker %s did not close: %w", c.name, ctx.Err())
	}
}

func (c *Client) expect(id int64, w waiter) error {
	if w.init != nil {
		c.isAdapter.Store(w.init.IsAdapter)
		if w.init.IsAdapter {
			redact.LearnSettings(w.init.Options)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		return c.err
	}
	c.waiting[id] = w
	return nil
}

// stopWaiting marks a request as timed out. It returns false if the reply has already arrived.
func (c *Client) stopWaiting(id int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, ok := c.waiting[id]
	if ok {
		delete(c.waiting, id)
		c.expired[id] = true
	}
	return ok
}

// send writes a request. It returns early if ctx ends, because a stopped host does not read.
func (c *Client) send(ctx context.Context, r Request) error {
	b, err := json.Marshal(r)
	if err != nil {
		return err
	}
	late := func() error { return fmt.Errorf("worker %s: %s %d cannot be sent: %w", c.name, r.Op, r.ID, ctx.Err()) }
	select {
	case c.writing <- struct{}{}:
	case <-ctx.Done():
		return late()
	}
	b = append(b, '\n')
	n, err := c.quickIn.WriteNow(b)
	if err != nil || n == len(b) {
		<-c.writing
		return c.unsent(err)
	}
	sent := make(chan error, 1)
	go func() {
		_, err := c.in.Write(b[n:])
		<-c.writing
		sent <- err
	}()
	select {
	case err := <-sent:
		return c.unsent(err)
	case <-ctx.Done():
		return late()
	}
}

// unsent words the error of a write, if there is one.
func (c *Client) unsent(err error) error {
	if err != nil {
		return fmt.Errorf("worker %s: %w: %w", c.name, ErrEnded, err)
	}
	return nil
}

func (c *Client) read(stdout io.Reader) {
	br := bufio.NewReaderSize(stdout, 16<<10)
	for {
		line, err := readLine(br)
		if err == nil {
			err = c.line(line)
		}
		if err != nil {
			c.end(err)
			return
		}
	}
}

func (c *Client) end(err error) {
	c.mu.Lock()
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrClosedPipe) {
		err = ErrEnded
	}
	c.err = fmt.Errorf("worker %s: %w", c.name, err)
	c.mu.Unlock()
	close(c.done)
}

// line handles one line of the host: an event or a reply.
func (c *Client) line(b []byte) error {
	if bytes.HasPrefix(b, []byte(`{"event"`)) { // avoid a second parse: the events of the built-in host start like this
		return c.event(b)
	}
	var l struct {
		Reply
		Event string `json:"event"`
	}
	if err := json.Unmarshal(b, &l); err != nil {
		if !bytes.HasPrefix(b, []byte("{")) {
			return fmt.Errorf("%w: it printed %s to its standard output, which is for replies and events only: print to standard error instead", ErrProtocol, excerpt.Of(b))
		}
		return fmt.Errorf("%w: line %s: %w", ErrProtocol, excerpt.Of(b), err)
	}
	if l.Event != "" {
		return c.event(b)
	}
	return c.reply(l.Reply, b)
}

// reply passes on the reply in the line b.
func (c *Client) reply(r Reply, b []byte) error {
	c.eventsInRow = 0
	err := r.validate()
	if err == nil && r.Can != nil {
		err = checkAbilities(b)
	}
	if err != nil {
		return fmt.Errorf("%w: reply %s: %w", ErrProtocol, excerpt.Of(b), err)
	}
	if r.Error != nil {
		r.Error.Text = c.marked(r.Error.Text)
	}
	if r.ID == 0 { // the reply to close
		return nil
	}
	c.mu.Lock()
	w, waits := c.waiting[r.ID]
	late := c.expired[r.ID]
	delete(c.waiting, r.ID)
	delete(c.expired, r.ID)
	c.mu.Unlock()
	switch {
	case waits:
		w.init.announce(r)
		if w.heard != nil {
			w.heard(r)
		}
		w.reply <- r
	case !late:
		return fmt.Errorf("%w: reply %s answers no request", ErrProtocol, excerpt.Of(b))
	}
	return nil
}

func (c *Client) event(b []byte) error {
	if c.eventsInRow++; c.eventsInRow > MaxEvents {
		return fmt.Errorf("%w: more than %d events without a reply between them", ErrProtocol, MaxEvents)
	}
	var e Event
	if err := json.Unmarshal(b, &e); err != nil {
		return fmt.Errorf("%w: event %s: %w", ErrProtocol, excerpt.Of(b), err)
	}
	if !events[e.Event] {
		return fmt.Errorf("%w: unknown event in %s: send only lost, raised, elected and ended", ErrProtocol, excerpt.Of(b))
	}
	if c.events != nil {
		if e.Event != EventRaised { // its text is a type
			e.Text = c.marked(e.Text)
		}
		c.events(e)
	}
	return nil
}

func (c *Client) marked(message string) string {
	if c.isAdapter.Load() {
		return redact.Message(message)
	}
	return message
}

var events = map[string]bool{EventLost: true, EventRaised: true, EventElected: true, EventEnded: true}

var codes = map[string]bool{
	CodeRefused: true, CodeLost: true, CodeUnavailable: true, CodeTooLate: true, CodeAmbiguous: true,
	CodeUnsupported: true, CodeBadRequest: true, CodeInternal: true,
}

func (r Reply) validate() error {
	switch {
	case r.OK && r.Error != nil:
		return errors.New("it has both ok and an error")
	case !r.OK && r.Error == nil:
		return errors.New("it has neither ok nor an error")
	case r.Error != nil && !codes[r.Error.Code]:
		return fmt.Errorf("unknown error code %q", r.Error.Code)
	case len(r.Owner) > MaxOwner:
		return fmt.Errorf("the owner has %d bytes, expected %d at most", len(r.Owner), MaxOwner)
	case r.Token < 0:
		return fmt.Errorf("token %d is below 0", r.Token)
	case r.ValidityMS < 0:
		return fmt.Errorf("validity_ms %g is below 0", r.ValidityMS)
	}
	return nil
}

var errLong = fmt.Errorf("%w: a line longer than %d bytes", ErrProtocol, MaxLine)

// readLine reads one line of at most MaxLine bytes, without its end.
func readLine(br *bufio.Reader) ([]byte, error) {
	line, err := input.ReadLine(br, MaxLine, errLong)
	if errors.Is(err, io.EOF) && len(line) > 0 {
		return nil, fmt.Errorf("%w: the last line is cut off: %s", ErrEnded, excerpt.Of(line))
	}
	return bytes.TrimSpace(line), err
}
