//go:build ignore

// rueidislock as a host of lockchaos. The library renews its lock, and cancels a context after a loss.
package main

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"
)

var can = map[string]any{"wait": true, "threads": true, "names": true, "cancel": true, "release_twice": true, "key": "rueidislock:0:{lock}"}

func main() { Serve(can, open) }

func open(init Init) (Acquire, error) {
	tryNextAfter, _ := init.Options["try_next_after"].(float64)
	if tryNextAfter == 0 && init.Stepped && init.Options["own_timeouts"] == nil { // one step of a search can take longer than the default
		tryNextAfter = 0.4 * init.TTLMS
		can["scaled"] = fmt.Sprintf("TryNextAfter %.0f ms (usually 20)", tryNextAfter)
	}
	client := rueidis.ClientOption{InitAddress: init.Nodes, Password: init.Password}
	if lifetime, isSet := init.Options["conn_lifetime"].(float64); isSet {
		field := reflect.ValueOf(&client).Elem().FieldByName("ConnLifetime")
		if !field.IsValid() {
			return nil, errors.New("this version has no option ConnLifetime")
		}
		field.SetInt(int64(millis(lifetime)))
	}
	locker, err := rueidislock.NewLocker(rueidislock.LockerOption{
		ClientOption:   client,
		KeyValidity:    millis(init.TTLMS),
		TryNextAfter:   millis(tryNextAfter),
		KeyMajority:    1, // its documentation recommends this and the next setting for one Redis
		NoLoopTracking: true,
	})
	return func(name string, ask Ask) (*Grant, error) {
		held, release, err := take(ask.Context, locker, name, ask.Wait)
		if errors.Is(err, rueidislock.ErrNotLocked) || errors.Is(err, context.Canceled) {
			return nil, ErrNo
		}
		if err != nil {
			return nil, err
		}
		return &Grant{Lost: func() bool { return held.Err() != nil }, Release: func() error { release(); return nil }}, nil
	}, err
}

// take limits only the wait. A deadline would also end the context of the holder.
func take(ctx context.Context, locker rueidislock.Locker, name string, wait time.Duration) (context.Context, context.CancelFunc, error) {
	if wait == 0 {
		return locker.TryWithContext(ctx, name)
	}
	ctx, giveUp := context.WithCancel(ctx)
	defer time.AfterFunc(wait, giveUp).Stop()
	return locker.WithContext(ctx, name)
}
