package locks

import (
	"context"
	"time"
)

// Ask holds the settings of one acquire. The zero value is one try of a writer, with the TTL of the
// Config.
type Ask struct {
	Wait time.Duration // how long to wait for the lock
	Read bool          // share the lock with other readers
	TTL  time.Duration // the lease of this grant and of its extends
}

// Asker is a Locker whose System has the ability Wait, Read or TTL.
type Asker interface {
	AcquireAs(ctx context.Context, ask Ask) (*Grant, error)
}

// Nester lets the holder of a reentrant lock take it again.
type Nester interface {
	Reenter(ctx context.Context) error
	// Leave undoes one Reenter. The holder keeps the lock.
	Leave(ctx context.Context) error
}
