package deployment_test

import (
	"encoding/json"
	"os/exec"
	"testing"

	"lockchaos/internal/client/host"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/stalltest"
)

// This file calls an adapter without chaos, so that nothing stands between its client and the servers.

// worker is the process of an adapter. With the option application, it has a second client with the user's own options.
// An acquire of the lock application then begins an INCR on that client.
type worker struct {
	t        *testing.T
	requests *json.Encoder
	replies  chan host.Reply
	sent     int64
	lastText string
}

func (c command) start(t *testing.T, init host.Init) *worker {
	cmd := exec.Command(c[0], c[1:]...)
	in, err := cmd.StdinPipe()
	must(t, err)
	out, err := cmd.StdoutPipe()
	must(t, err)
	must(t, redistest.Spawn(t, cmd))
	w := &worker{t: t, requests: json.NewEncoder(in), replies: make(chan host.Reply, 1)}
	go func() {
		for lines := json.NewDecoder(out); ; {
			var reply host.Reply
			if lines.Decode(&reply) != nil {
				return
			}
			w.replies <- reply
		}
	}()
	if reply := w.do(host.Request{Op: host.OpInit, Init: &init}); !reply.OK {
		t.Fatal(reply.Error)
	}
	return w
}

func acquire(lock string) host.Request { return host.Request{Op: host.OpAcquire, Lock: lock} }

func isRefusal(r host.Reply) bool { return !r.OK && r.Error.Code == host.CodeRefused }

func (w *worker) send(r host.Request) {
	w.sent++
	r.ID = w.sent
	must(w.t, w.requests.Encode(r))
}

func (w *worker) reply() host.Reply {
	w.t.Helper()
	stalltest.Until(w.t, "the worker answers", func() bool { return len(w.replies) > 0 })
	reply := <-w.replies
	if !reply.OK && !reply.Error.Definite && reply.Error.Text != w.lastText {
		w.t.Logf("%.200s", reply.Error.Text)
		w.lastText = reply.Error.Text
	}
	return reply
}

func (w *worker) do(r host.Request) host.Reply {
	w.t.Helper()
	w.send(r)
	return w.reply()
}

// release reports whether the server has answered. If not, the adapter repeats the release before its next acquire.
func (w *worker) release(grant host.Reply) bool {
	w.t.Helper()
	reply := w.do(host.Request{Op: host.OpRelease, Lock: key, Grant: grant.ID})
	return reply.OK || reply.Error.Definite
}
