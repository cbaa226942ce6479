package locks

import (
	"context"

	"github.com/go-redsync/redsync/v4"
)

// This file is the code of the option clean_up, which saved runs need. Package redlock has what we advise.

// tryWithCleanUp makes one try. If it fails, wait a random time, and call it again with a new value.
func tryWithCleanUp(ctx context.Context, rs *redsync.Redsync, name, value string, options ...redsync.Option) (*redsync.Mutex, error) {
	own := func() (string, error) { return value, nil }
	m := rs.NewMutex(name, append(options, redsync.WithGenValueFunc(own))...)
	err := m.TryLockContext(ctx)
	if err != nil {
		// A slow server may have set the key after all, and redsync's own clean-up may have timed out.
		go func() { _, _ = rs.NewMutex(name, redsync.WithValue(value)).Unlock() }()
	}
	return m, err
}
