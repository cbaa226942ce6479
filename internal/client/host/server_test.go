package host_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/redistest"
)

// pair is a client that is connected to the built-in host by two pipes.
type pair struct {
	*host.Client
	served <-chan error
	last   int64

	mu     sync.Mutex
	events []host.Event
}

func newPair(dial host.Dialer) *pair {
	inR, inW := io.Pipe()
	outR, outW := io.Pipe()
	served := make(chan error, 1)
	p := &pair{served: served}
	go func() {
		err := host.Serve(context.Background(), inR, outW, dial)
		inR.Close()
		outW.Close()
		served <- err
	}()
	p.Client = host.NewClient("w1", inW, outR, func(e host.Event) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.events = append(p.events, e)
	})
	return p
}

// close ends both sides and checks that they end without an error.
func (p *pair) close(t *testing.T) {
	t.Helper()
	if err := p.Close(t.Context()); err != nil {
		t.Error(err)
	}
	if err := <-p.served; err != nil {
		t.Error(err)
	}
}

// do sends a request with the next ID. It returns the reply, and its outcome as a word.
func (p *pair) do(t *testing.T, r host.Request) (host.Reply, string) {
	t.Helper()
	p.last++
	r.ID = p.last
	reply, err := p.Do(t.Context(), r)
	if err != nil {
		t.Fatalf("%+v: %v", r, err)
	}
	if reply.ID != r.ID {
		t.Errorf("request %d is answered as %d", r.ID, reply.ID)
	}
	if reply.Error == nil {
		return reply, "ok"
	}
	if !reply.Error.Definite {
		return reply, reply.Error.Code + ", perhaps"
	}
	return reply, reply.Error.Code
}

func (p *pair) init(t *testing.T, change func(*host.Init)) {
	t.Helper()
	i := host.Init{Version: host.ProtocolVersion, Host: "w1", System: "single", TTLMS: 10_000, Discipline: history.Trusting}
	change(&i)
	if reply, got := p.do(t, host.Request{Op: host.OpInit, Init: &i}); got != "ok" {
		t.Fatalf("init: %s, %v", got, reply.Error)
	}
}

func TestServerOverRedis(t *testing.T) {
	s := redistest.Start(t)
	a, b := newPair(host.Dial), newPair(host.Dial)
	defer a.close(t)
	defer b.close(t)
	for _, p := range []*pair{a, b} {
		p.init(t, func(i *host.Init) { i.Nodes = []string{s.Addr} })
	}
	got, word := a.do(t, host.Request{Op: host.OpAcquire, Lock: "L"})
	if word != "ok" || got.Owner == "" || got.Token != 1 || got.ValidityMS <= 0 || got.ValidityMS > 10_000 {
		t.Errorf("acquire: %s, %+v", word, got)
	}
	grant := got.ID
	if v := s.Value(t, "L"); v != got.Owner {
		t.Errorf("the node holds it for %q, the host said %q", v, got.Owner)
	}
	for _, c := range []struct {
		p    *pair
		r    host.Request
		want string
	}{
		{b, host.Request{Op: host.OpAcquire, Lock: "L"}, "refused"},
		{b, host.Request{Op: host.OpAcquire, Lock: "M"}, "ok"},
		{a, host.Request{Op: host.OpCheck, Lock: "L", Grant: grant}, "ok"},
		{a, host.Request{Op: host.OpExtend, Lock: "L", Grant: grant}, "ok"},
		{a, host.Request{Op: host.OpCheck, Lock: "L", Grant: 99}, "bad-request"},
		{b, host.Request{Op: host.OpRelease, Lock: "L", Grant: grant}, "bad-request"}, // the grant belongs to another host
		{a, host.Request{Op: host.OpAcquire}, "bad-request"},                          // the name of the lock is missing
		{a, host.Request{Op: "steal", Lock: "L"}, "bad-request"},
		{a, host.Request{Op: ""}, "bad-request"},
		{a, host.Request{Op: host.OpRelease, Lock: "L", Grant: grant}, "ok"},
		{a, host.Request{Op: host.OpCheck, Lock: "L", Grant: grant}, "lost"},
		{a, host.Request{Op: host.OpRelease, Lock: "L", Grant: grant}, "lost"},
		{a, host.Request{Op: host.OpExtend, Lock: "L", Grant: grant}, "lost"},
		{b, host.Request{Op: host.OpAcquire, Lock: "L"}, "ok"},
	} {
		if reply, word := c.p.do(t, c.r); word != c.want {
			t.Errorf("%s %s %d: %s (%v), want %s", c.r.Op, c.r.Lock, c.r.Grant, word, reply.Error, c.want)
		}
	}
}

// A host does not notice the loss of its lock until a node reports it.
func TestLossIsNoticed(t *testing.T) {
	s := redistest.Start(t)
	p := newPair(host.Dial)
	defer p.close(t)
	p.init(t, func(i *host.Init) { i.Nodes = []string{s.Addr} })
	g, _ := p.do(t, host.Request{Op: host.OpAcquire, Lock: "L"})
	if err := s.FlushAll(t.Context()).Err(); err != nil {
		t.Fatal(err)
	}
	var words []string
	for _, op := range []string{host.OpCheck, host.OpExtend, host.OpCheck} {
		_, w := p.do(t, host.Request{Op: op, Lock: "L", Grant: g.ID})
		words = append(words, w)
	}
	if got := strings.Join(words, " "); got != "ok lost lost" {
		t.Errorf("check, extend, check: %s, want ok lost lost", got)
	}
}

func TestInit(t *testing.T) {
	good := host.Init{Version: host.ProtocolVersion, System: "single", Nodes: []string{"127.0.0.1:1"}, TTLMS: 1000, Discipline: history.Trusting}
	for _, c := range []struct {
		name   string
		change func(*host.Init)
		want   string // "" if the init request is valid
	}{
		{"as it should be", func(*host.Init) {}, ""},
		{"no discipline is trusting", func(i *host.Init) { i.Discipline = "" }, ""},
		{"options", func(i *host.Init) { i.Options = map[string]any{"read_timeout": "1s"} }, ""},
		{"version of the future", func(i *host.Init) { i.Version = 3 }, "protocol version 3, but this adapter supports 2"},
		{"no version", func(i *host.Init) { i.Version = 0 }, "protocol version 0, but this adapter supports 2"},
		{"unknown system", func(i *host.Init) { i.System = "consul" }, `unknown lock system "consul"`},
		{"external is not built in", func(i *host.Init) { i.System = "external" }, `unknown lock system "external"`},
		{"too few nodes", func(i *host.Init) { i.System = "redlock" }, "1 nodes, but redlock needs 5"},
		{"no nodes", func(i *host.Init) { i.Nodes = nil }, "0 nodes, but single needs 1"},
		{"no ttl", func(i *host.Init) { i.TTLMS = 0 }, "ttl_ms is 0, expected 1"},
		{"ttl below 0", func(i *host.Init) { i.TTLMS = -5 }, "ttl_ms is -5, expected 1"},
		{"ttl that overflows", func(i *host.Init) { i.TTLMS = 1e300 }, "ttl_ms is 1e+300, expected 1"},
		{"unknown discipline", func(i *host.Init) { i.Discipline = "careless" }, `discipline "careless", expected trusting or checks-lease`},
		{"unknown option", func(i *host.Init) { i.Options = map[string]any{"trys": 1} }, `unknown field "trys"`},
	} {
		broken := redistest.Failing(t, &net.OpError{Op: "dial", Err: errors.New("connection refused")})
		down := func(_, _ string, _ locks.Options) *redis.Client { return broken }
		s := host.NewServer(down, func(host.Event) {})
		init := good
		c.change(&init)
		r := s.Handle(t.Context(), host.Request{ID: 5, Op: host.OpInit, Init: &init})
		if c.want == "" {
			if !r.OK || r.ID != 5 {
				t.Errorf("%s: %+v", c.name, r.Error)
			}
			if again := s.Handle(t.Context(), host.Request{ID: 6, Op: host.OpInit, Init: &init}); again.OK || again.Error.Text != "init was sent twice" {
				t.Errorf("%s: a second init: %+v", c.name, again)
			}
			continue
		}
		if r.OK || r.Error.Code != host.CodeBadRequest || !r.Error.Definite || !strings.Contains(r.Error.Text, c.want) {
			t.Errorf("%s: %+v, want %s", c.name, r.Error, c.want)
		}
		// After a refused init, the host is unchanged.
		if r := s.Handle(t.Context(), host.Request{ID: 6, Op: host.OpInit, Init: &good}); !r.OK {
			t.Errorf("%s: a good init after it: %+v", c.name, r.Error)
		}
	}
	s := host.NewServer(nil, func(host.Event) {})
	for _, op := range []string{host.OpInit, host.OpAcquire, host.OpExtend, host.OpCheck, host.OpRelease} {
		if r := s.Handle(t.Context(), host.Request{ID: 1, Op: op, Lock: "L", Grant: 1}); r.OK || r.Error.Code != host.CodeBadRequest {
			t.Errorf("%s before init: %+v", op, r)
		}
	}
}

// Only with the discipline checks-lease does a check compare the lease with the clock.
func TestDisciplines(t *testing.T) {
	for discipline, want := range map[string]string{
		history.Trusting:    "ok ok ok ok",
		history.ChecksLease: "ok lost ok lost",
	} {
		synctest.Test(t, func(t *testing.T) {
			willing := redistest.Granting(t, func() {})
			p := newPair(func(_, _ string, _ locks.Options) *redis.Client { return willing })
			p.init(t, func(i *host.Init) { i.Nodes, i.TTLMS, i.Discipline = []string{"x"}, 1000, discipline })
			g, _ := p.do(t, host.Request{Op: host.OpAcquire, Lock: "L"})
			check := func() string {
				_, w := p.do(t, host.Request{Op: host.OpCheck, Lock: "L", Grant: g.ID})
				return w
			}
			time.Sleep(999 * time.Millisecond) // in virtual time
			words := check()
			time.Sleep(time.Millisecond)
			words += " " + check()
			if r, w := p.do(t, host.Request{Op: host.OpExtend, Lock: "L", Grant: g.ID}); w != "ok" || r.ValidityMS != 1000 {
				t.Errorf("extend: %s, %+v", w, r)
			}
			time.Sleep(500 * time.Millisecond)
			words += " " + check()
			time.Sleep(500 * time.Millisecond)
			words += " " + check()
			if words != want {
				t.Errorf("%s: before and after the end, before and after the end of an extend: %s, want %s", discipline, words, want)
			}
			p.close(t)
		})
	}
}

// TestServe checks how Serve ends for different inputs.
func TestServe(t *testing.T) {
	for _, c := range []struct{ name, in, out, err string }{
		{"nothing", "", "", ""},
		{"close", `{"id":4,"op":"close"}` + "\n" + `{"id":5,"op":"check"}` + "\n", `{"id":4,"ok":true}` + "\n", ""},
		{"garbage", "hello\n", "", `request "hello": invalid character 'h' looking for beginning of value`},
		{"a line cut off", `{"id":4,"op":`, "", `read requests: its process has ended: the last line is cut off: "{\"id\":4,\"op\":"`},
		{"an answer before the end", `{"id":4,"op":"check"}` + "\n", `{"id":4,"ok":false,"error":{"code":"bad-request","definite":true,"text":"unknown grant 0"}}` + "\n", ""},
	} {
		var out bytes.Buffer
		err := host.Serve(t.Context(), strings.NewReader(c.in), &out, nil)
		got := ""
		if err != nil {
			got = err.Error()
		}
		if out.String() != c.out || got != c.err {
			t.Errorf("%s: said %q, ended with %q, want %q and %q", c.name, &out, got, c.out, c.err)
		}
	}
}
