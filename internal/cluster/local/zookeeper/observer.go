package zookeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/cluster/local/polling"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/history"
)

// observer records a lock from the transaction logs of the members. It records a change when most
// members have logged it. From then on, the change cannot be undone, and clients can see it.
//
// A lock is a node with a child for each client that wants the lock. The client with the oldest
// child has the lock, as in all libraries that follow ZooKeeper's recipe. The data of a child can
// be the name of its host.
type observer struct {
	polling.Loop
	service.Target

	journals []*journal
	logged   map[int64]int // number of members that have logged each transaction
	last     int64         // the last transaction that was handled
	after    int64
	waiting  []waiting // the oldest first
}

// waiting is the child of a client that has the lock or waits for it.
type waiting struct {
	name    string
	session int64
	host    string // "" if unknown
	sent    int64  // number of the last event before the client began to wait; 0 if the client got the lock at once
}

// Open waits until all members accept sessions, and begins the record.
func (o *observer) Open(ctx context.Context) error {
	o.logged = map[int64]int{}
	for _, m := range o.Members {
		o.journals = append(o.journals, &journal{dir: filepath.Join(o.DirOf(m.Name), "version-2")})
		addr, err := m.Addr()
		if err != nil {
			return err
		}
		var answer string
		err = process.Poll(ctx, func() (bool, error) {
			answer, _ = status(ctx, "", addr)
			return strings.Contains(answer, servingMark), nil
		})
		if err != nil {
			return fmt.Errorf("node %s accepts no sessions: %w: %s", m.Name, err, answer)
		}
	}
	o.record(history.ChangeFound, waiting{}, "")
	o.Start(o.look)
	return nil
}

func (o *observer) Close() {
	o.Loop.Close()
	for _, j := range o.journals {
		j.close()
	}
}

// look records all new changes.
func (o *observer) look(context.Context) error {
	before, _ := o.Rec.Last()
	var done []transaction
	var all error
	for _, j := range o.journals {
		err := j.read(func(t transaction) {
			o.logged[t.number]++
			if o.logged[t.number] == len(o.Members)/2+1 {
				done = append(done, t)
			}
		})
		all = errors.Join(all, err)
	}
	slices.SortFunc(done, func(a, b transaction) int { return cmp.Compare(a.number, b.number) })
	for _, t := range done {
		o.last = t.number
		o.apply(t)
	}
	o.after = before
	return all
}

func (o *observer) apply(t transaction) {
	name, child := strings.CutPrefix(t.path, "/"+o.Key+"/")
	switch {
	case t.kind == kindCloseSession:
		o.remove(t, history.ChangeExpire, func(w waiting) bool { return w.session == t.session })
	case !child:
	case t.kind == kindDelete:
		o.remove(t, history.ChangeDelete, func(w waiting) bool { return w.name == name })
	default:
		w := waiting{name: name, session: t.session}
		if slices.Contains(o.Hosts, t.data) {
			w.host = t.data
		}
		if len(o.waiting) == 0 {
			o.record(history.ChangeSet, w, w.host)
		} else {
			w.sent, _ = o.Rec.Last()
		}
		o.waiting = append(o.waiting, w)
	}
}

// remove removes children. If the first one is among them, the next client gets the lock.
func (o *observer) remove(t transaction, how string, gone func(waiting) bool) {
	if len(o.waiting) == 0 {
		return
	}
	first := o.waiting[0]
	o.waiting = slices.DeleteFunc(o.waiting, gone)
	if len(o.waiting) > 0 && o.waiting[0].name == first.name {
		return
	}
	by := ""
	if how == history.ChangeDelete && t.session == first.session {
		by = first.host
	}
	o.record(how, first, by)
	if len(o.waiting) > 0 {
		o.record(history.ChangeSet, o.waiting[0], o.waiting[0].host)
	}
}

func (o *observer) record(how string, w waiting, by string) {
	c := history.Change{How: how, After: o.after, Session: true, Start: 1, Offset: o.last}
	if how == history.ChangeSet {
		c.Sent = w.sent
	}
	o.Record(w.name, by, c)
}
