package observer

import (
	"context"
	"net"
	"time"

	"lockchaos/internal/cluster/local/outside"
	"lockchaos/internal/cluster/record"
	"lockchaos/internal/cluster/witness"
)

// witness makes the forwarder read the lock before and after each command that can change it. This
// is for servers that we did not start, and whose stream we may not read. At first, the lock is
// free, because its key is new.
func (o *Observer) witness(f *outside.Forwarder) {
	f.Witness.Store(new(func(near, far net.Conn) net.Conn {
		order := witness.Order{Keys: []string{o.Key}, FieldTTLs: o.fieldTTLs, Done: func(before, after []witness.Look, reply []byte) ([]byte, error) {
			o.saw(near.RemoteAddr().String(), before[0], after[0])
			return reply, nil
		}}
		return witness.New(far, func(command [][]byte) witness.Order {
			if o.server.CanChange(command) {
				return order
			}
			return witness.Order{}
		})
	}))
	o.server.BeginLooks()
}

func (o *Observer) saw(from string, before, after witness.Look) {
	o.server.RecordLooks(record.Looks{
		From: from, Before: record.Seen(o.Key, before), After: record.Seen(o.Key, after), At: after.At, Doubt: after.At.Add(after.Took).Sub(before.At),
	})
}

// lookOnce records changes that were not made by a command that the witness has seen.
func (o *Observer) lookOnce(wait time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), wait)
	defer cancel()
	if l, err := o.look(ctx, nil); err == nil {
		o.saw("", l, l)
	}
}
