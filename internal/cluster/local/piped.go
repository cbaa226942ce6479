package local

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/hidden"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/history"
)

// PipedHost is a host whose pipes and links the caller serves itself. It has the log and the limits of
// every host.
type PipedHost struct {
	In, Out *os.File // its standard input and output
	Pid     int

	proc  *hostProc
	ended *io.PipeWriter
	read  int64 // the size of the log at the last call of NewInLog
}

// LaunchPiped starts a host that need not be in the spec, and sends it nothing.
func (c *Cluster) LaunchPiped(spec cluster.HostSpec) (*PipedHost, error) {
	p := new(PipedHost)
	h, err := c.launch(spec, func(in, out *os.File) host.Host {
		var silence io.Reader // the cluster closes the pipes when this reader ends
		silence, p.ended = io.Pipe()
		p.In, p.Out = in, out
		return host.NewClient(spec.Name, in, silence, nil)
	})
	if err != nil {
		return nil, err
	}
	p.proc, p.Pid = h, h.proc.Pid
	return p, nil
}

// Explain adds to an error how the process ended, and the reason from its log.
func (p *PipedHost) Explain(err error) error {
	select {
	case <-p.proc.proc.Done:
	case <-time.After(exitGrace):
	}
	return p.proc.withEnd(fmt.Errorf("worker %s: %w", p.proc.name, err))
}

// NewInLog returns the last error that the host has logged since the last call, or else its last new line.
func (p *PipedHost) NewInLog() string {
	from := max(p.read, p.proc.from)
	info, err := os.Stat(p.proc.log)
	if err != nil || info.Size() <= from {
		return ""
	}
	p.read = info.Size()
	return p.proc.marked(process.Reason(p.proc.log, from))
}

// IsAdapter returns the value for host.Init.IsAdapter.
func (p *PipedHost) IsAdapter() bool { return p.proc.isAdapter }

// End kills the host with all its processes.
func (p *PipedHost) End() error { return errors.Join(p.proc.proc.End(), p.ended.Close()) }

// RecordPrefixed is like Record, with a new prefix for the key of the lock. With EndRecord, it lets one
// cluster serve many histories.
func (c *Cluster) RecordPrefixed(ctx context.Context, rec *history.Recorder, prefix string) error {
	c.spec.KeyPrefix = prefix
	return c.Record(ctx, rec)
}

// Follow makes a node the replica of another.
func (c *Cluster) Follow(ctx context.Context, replica, master string) error {
	m := c.group.Find(master)
	if m == nil {
		return c.unknownNode(master)
	}
	_, err := c.Command(ctx, replica, "REPLICAOF", m.Announced.Addr().String(), m.Announced.Port())
	return err
}

// HideObserver removes the observer from a reply to INFO, as a link does.
func HideObserver(reply []byte) { hidden.FromInfo(reply) }

// SetLockKey replaces cluster.Spec.LockKey for the records that begin later.
func (c *Cluster) SetLockKey(key string) { c.spec.LockKey = key }

// EndRecord stops the observers.
func (c *Cluster) EndRecord() {
	for _, o := range c.observers {
		o.Close()
	}
	clear(c.observers)
}
