package remote

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"lockchaos/internal/cluster/local/links"
	"lockchaos/internal/history"
	"lockchaos/internal/sys/concurrent"
)

// door makes the links of a run refuse connections while the server does. A link accepts a connection before it can ask
// the server, so the door must know in advance. It notes each connection for which that has failed.
type door struct {
	run   *StagingCluster
	links []*links.Link // not changed after Up

	mu      sync.Mutex
	isShut  bool
	checked time.Time
}

const (
	slowConnect = time.Second            // a client may have given up a connect that takes longer
	knockLimit  = 250 * time.Millisecond // the longest delay for the news that the server has closed a connection
	knockEvery  = 50 * time.Millisecond  // while the server refuses
)

// connect opens the far end of a connection that a link has accepted.
func (d *door) connect(ctx context.Context) (net.Conn, error) {
	slow := time.AfterFunc(slowConnect, func() {
		d.run.note(history.Event{Code: history.CodeSlowConnect, Text: "a connect or a TLS handshake hangs, but the client is already connected to chaos"})
	})
	conn, err := d.run.server.dial.connect(ctx)
	slow.Stop()
	if ctx.Err() == nil && isRefusal(err) {
		d.run.note(history.Event{Code: history.CodeLateRefusal, Text: err.Error()})
		d.check()
	}
	return conn, err
}

// isRefusal reports whether a connect has failed without a timeout. An unknown name and a missing route count, too.
func isRefusal(err error) bool {
	failed, isOfNetwork := errors.AsType[*net.OpError](err)
	return isOfNetwork && failed.Op == "dial" && !failed.Timeout() && !errors.Is(err, context.Canceled)
}

// check shuts the door if the server refuses a connection now. Calls at the same time share one answer.
func (d *door) check() {
	called := time.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.isShut || d.checked.After(called) {
		return
	}
	if d.serverRefuses() {
		d.setShut(true)
		d.run.running.Go(d.openWithServer)
	}
	d.checked = time.Now()
}

func (d *door) serverRefuses() bool {
	conn, err := (&net.Dialer{Timeout: knockLimit}).DialContext(d.run.ctx, "tcp", d.run.server.plain.Server)
	if err == nil {
		_ = conn.Close()
	}
	return isRefusal(err)
}

func (d *door) openWithServer() {
	for d.serverRefuses() {
		_ = concurrent.Sleep(d.run.ctx, knockEvery) // the end of the run is no refusal
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.setShut(false)
}

func (d *door) setShut(isShut bool) {
	d.isShut = isShut
	for _, link := range d.links {
		if err := link.Refuse(isShut); err != nil {
			d.run.note(history.Event{Code: history.CodePortLost, Text: err.Error()})
		}
	}
}
