package shop

import (
	"context"
	"errors"
	"log"
	"net/http"
	"time"

	"github.com/bsm/redislock"
)

// Right: the release has its own context, and its result is used.
func Import(ctx context.Context, locker *redislock.Client) error {
	lock, err := locker.Obtain(ctx, "import", 30*time.Second, nil)
	if errors.Is(err, redislock.ErrNotObtained) {
		return nil
	}
	if err != nil {
		return err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		if err := lock.Release(ctx); err != nil {
			log.Print(err)
		}
	}()
	return work()
}

// Risky: the context ends with the request, and with it the release.
func Handle(w http.ResponseWriter, r *http.Request) {
	lock, err := locker.Obtain(r.Context(), "handle", time.Minute, nil)
	if err != nil {
		http.Error(w, "busy", http.StatusConflict)
		return
	}
	defer lock.Release(r.Context())
	work()
}

// Risky: the same, with a parameter, and a refresh that nobody checks.
func Export(ctx context.Context) error {
	lock, err := locker.Obtain(ctx, "export", time.Minute, nil)
	if err != nil {
		return err
	}
	defer func() {
		if err := lock.Release(ctx); err != nil {
			log.Print(err)
		}
	}()
	work()
	lock.Refresh(ctx, time.Minute, nil)
	return work()
}
