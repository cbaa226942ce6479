package remote

import (
	"strings"
	"sync/atomic"
	"time"

	"lockchaos/internal/history"
)

// workerConn follows one connection to a Staging. Its guardedConn tells it what happens there.
type workerConn struct {
	run    *StagingCluster
	from   string
	opened time.Time

	served   atomic.Pointer[time.Time] // the last reply to a command with a key, unless that was an error
	released atomic.Pointer[time.Time] // the end of the hold of an unanswered try
	hasLeft  atomic.Bool               // the client or the proxy has ended the connection

	client, version string // used only by sends
}

// worker returns nil for a connection of the harness.
func (c *workerConn) worker() *worker {
	name, isOfHost := c.run.conns.hosts.Load(c.from)
	if !isOfHost {
		return nil
	}
	return c.run.workers[name.(string)]
}

// sends is called before the server gets a command. It may wait.
func (c *workerConn) sends(cmd *command) {
	w := c.worker()
	switch {
	case w == nil:
	case cmd.name == "CLIENT|SETINFO" && len(cmd.words) == 4:
		if strings.EqualFold(cmd.words[2], "lib-name") {
			c.client = cmd.words[3]
		} else {
			c.version = cmd.words[3]
		}
	case cmd.hidesScript:
		c.run.noteOnce(history.CodeScriptHidden, "the client asked for a script that chaos had not seen, and was told that the server lacks it")
	case len(cmd.keys) > 0:
		if strings.HasPrefix(cmd.keys[len(cmd.keys)-1], "redisson_") { // it announces no name
			c.client = "Redisson"
		}
		if c.client != "" {
			c.run.noteOnce(history.CodeClient, strings.TrimSpace(c.client+" "+c.version))
		}
		if w.holdRetry(cmd) {
			c.released.Store(new(time.Now()))
		}
	}
}

// answered is called for the reply to each command with a key.
func (c *workerConn) answered(cmd *command, failure error) {
	c.released.Store(nil)
	if failure == nil {
		c.served.Store(new(time.Now()))
	}
	if w := c.worker(); w != nil && hasPrefix(failure, "NOSCRIPT") {
		w.forget(cmd)
	}
}

// noticeLimit is the time in which the proxy notices, after a hold, that the client has left meanwhile.
const noticeLimit = 20 * time.Millisecond

// leaves is called when the client has closed the connection.
func (c *workerConn) leaves() {
	c.hasLeft.Store(true)
	released := c.released.Load()
	if w := c.worker(); w != nil && released != nil && time.Since(*released) < noticeLimit {
		w.noteHarm("its client closed the connection")
	}
}

// serverLeaves is called before the client learns that the server has closed the connection.
func (c *workerConn) serverLeaves() {
	if !c.hasLeft.Load() {
		c.run.door.check()
	}
}

func (c *workerConn) closes() {
	c.hasLeft.Store(true)
	c.run.conns.open.Delete(c)
}
