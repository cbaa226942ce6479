package shop

import (
	"context"
	"database/sql"
	"net/http"
	"sync"

	"github.com/go-redsync/redsync/v4"
)

// Right: every result is used.
func Refresh(rs *redsync.Redsync) error {
	mutex := rs.NewMutex("refresh")
	if err := mutex.Lock(); err != nil {
		return err
	}
	work()
	if ok, err := mutex.Unlock(); !ok || err != nil {
		return errLost
	}
	return nil
}

// Risky: a lost lock is not noticed.
func Charge(rs *redsync.Redsync, order string) error {
	mutex := rs.NewMutex("charge:"+order, redsync.WithTries(3))
	if err := mutex.Lock(); err != nil {
		return err
	}
	defer mutex.Unlock()
	work()
	mutex.Extend()
	return work()
}

// Risky: the work also runs if Lock fails.
func Careless(rs *redsync.Redsync) {
	mutex := rs.NewMutex("careless")
	mutex.Lock()
	work()
	_, _ = mutex.Unlock() // on purpose
}

// Risky: the lock is free before the transaction ends.
func Pay(ctx context.Context, rs *redsync.Redsync, db *sql.DB) error {
	mutex := rs.NewMutex("pay")
	if err := mutex.LockContext(ctx); err != nil {
		return err
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		mutex.Unlock()
		return err
	}
	work()
	if ok, err := mutex.UnlockContext(context.WithoutCancel(ctx)); !ok || err != nil {
		return errLost
	}
	return tx.Commit()
}

// No distributed lock.
func Local(w http.ResponseWriter, r *http.Request) {
	var mutex sync.Mutex
	mutex.Lock()
	defer mutex.Unlock()
	// rs.NewMutex("in a comment")
	println("rs.NewMutex(in a string)")
}
