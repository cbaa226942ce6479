package observer

import (
	"context"
	"net"
	"slices"
	"time"

	"lockchaos/cluster/local/outside"
	"lockchaos/cluster/record"
	"lockchaos/cluster/witness"
)

// witness makes the forwarder read the lock before and after each command that can change it. This
// is for servers that we did not start, and whose stream we may not read. At first, the lock is
// free, because its key is new.
func (o *Observer) witness(f *outside.Forwarder) {
	o.witnessed = true
	f.Witness.Store(new(func(near, far net.Conn) net.Conn {
		order := witness.Order{Keys: []string{o.Key}, Done: func(before, after []witness.Look, reply []byte) ([]byte, error) {
			o.saw(near.RemoteAddr().String(), before[0], after[0])
			return reply, nil
		}}
		return witness.New(far, func(command [][]byte) witness.Order {
			names := slices.ContainsFunc(command[1:], func(word []byte) bool { return string(word) == o.Key })
			if names && o.server.CanChange(command) {
				return order
			}
			return witness.Order{}
		})
	}))
	o.server.BeginRecord(record.Lock{}, 0, 1, 0)
}

func (o *Observer) saw(from string, before, after witness.Look) {
	o.server.RecordLooks(record.Looks{
		From: from, Before: o.lockOf(before), After: o.lockOf(after), At: after.At, Doubt: after.At.Add(after.Took).Sub(before.At),
	})
}

func (o *Observer) lockOf(l witness.Look) record.Lock {
	lock := record.Lock{Key: o.Key, Held: l.Held, Owner: l.Value}
	if l.Ends {
		lock.Until = l.At.Add(l.Left).UnixMilli()
	}
	return lock
}

// lookOnce records changes that were not made by a command that the witness has seen.
func (o *Observer) lookOnce(wait time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), wait)
	defer cancel()
	if l, err := lookAt(ctx, o.client, o.Key, nil); err == nil {
		o.saw("", l, l)
	}
}
