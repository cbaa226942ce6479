package runner

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"

	"lockchaos/history"
)

// The servers are observed before the hosts start, but a host tells its key only in its reply to init.
// So the first run with such a host starts again, and later runs begin with the key that it has told.

// toldKeys maps a host to the last key that it has told.
var toldKeys sync.Map

var errOtherKey = errors.New("it declares another key at each start")

func (r Run) hostID() string {
	return fmt.Sprintf("%q %q %v", r.Dir, r.Scenario.Lock.Command, r.Scenario.Lock.Settings)
}

// withToldKey returns the run with the key of its lock. The key of the scenario has priority.
func (r Run) withToldKey() Run {
	r.key = r.Scenario.Lock.Key
	if r.key != "" {
		return r
	}
	if len(r.Scenario.Lock.Command) == 0 {
		r.key = r.Scenario.Lock.Topology().Can.Key
		return r
	}
	if told, ok := toldKeys.Load(r.hostID()); ok {
		r.key = told.(string)
	}
	return r
}

// checkKey returns errOtherKey if the run observes another key than the host has told.
func (r Run) checkKey(told string) error {
	if r.Scenario.Lock.Key != "" || told == r.key {
		return nil
	}
	toldKeys.Store(r.hostID(), told)
	return errOtherKey
}

// Do runs the scenario and writes the history to out. The history is complete, and may be judged,
// only if there is no error.
func (r Run) Do(ctx context.Context, w World, out io.Writer) error {
	if len(r.Scenario.Lock.Command) == 0 {
		return r.withToldKey().do(ctx, w, out)
	}
	start := &draft{to: out}
	first := r.withToldKey()
	first.draft = start
	err := first.do(ctx, w, start)
	if !errors.Is(err, errOtherKey) {
		return errors.Join(err, start.commit())
	}
	if r.Keep != nil {
		*r.Keep = history.History{}
	}
	return r.withToldKey().do(ctx, w, out)
}

// draft keeps the start of a history back until it is certain that the run goes on.
type draft struct {
	mu        sync.Mutex
	to        io.Writer
	kept      bytes.Buffer
	committed bool
}

func (d *draft) Write(b []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.committed {
		return d.to.Write(b)
	}
	return d.kept.Write(b)
}

func (d *draft) commit() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.committed = true
	_, err := d.kept.WriteTo(d.to)
	return err
}
