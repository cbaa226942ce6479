package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"
)

var (
	errEmpty   = errors.New("the balance is too low")
	errChanged = errors.New("the balance has changed")
)

// Shop takes payments by gift card.
type Shop struct {
	db    *pgx.Conn
	locks *redsync.Redsync
}

// OpenShop connects to the servers in DATABASE_URL and REDIS_URL.
func OpenShop(ctx context.Context) (*Shop, error) {
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil {
		return nil, fmt.Errorf("REDIS_URL: %w", err)
	}
	options.ReadTimeout = 200 * time.Millisecond
	options.MaxRetries = -1 // redsync tries again
	db, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return nil, err
	}
	return &Shop{db, redsync.New(goredis.NewPool(redis.NewClient(options)))}, nil
}

// Spend pays with a card.
func (s *Shop) Spend(ctx context.Context, card string, cents int) error {
	return s.locked(ctx, card, func(tx pgx.Tx) error {
		var balance int
		if err := tx.QueryRow(ctx, "select balance from card where id = $1", card).Scan(&balance); err != nil {
			return err
		}
		if balance < cents {
			return errEmpty
		}
		if _, err := tx.Exec(ctx, "update card set balance = $1 where id = $2", balance-cents, card); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, "insert into purchase (card, cents) values ($1, $2)", card, cents)
		return err
	})
}

// SpendFenced pays with a card. It starts again if the card has changed since it was read.
func (s *Shop) SpendFenced(ctx context.Context, card string, cents int) error {
	err := s.locked(ctx, card, func(tx pgx.Tx) error {
		var balance, version int
		if err := tx.QueryRow(ctx, "select balance, version from card where id = $1", card).Scan(&balance, &version); err != nil {
			return err
		}
		if balance < cents {
			return errEmpty
		}
		updated, err := tx.Exec(ctx, "update card set balance = $1, version = $2 + 1 where id = $3 and version = $2",
			balance-cents, version, card)
		if err != nil {
			return err
		}
		if updated.RowsAffected() == 0 {
			return errChanged
		}
		_, err = tx.Exec(ctx, "insert into purchase (card, cents) values ($1, $2)", card, cents)
		return err
	})
	if errors.Is(err, errChanged) {
		return s.SpendFenced(ctx, card, cents)
	}
	return err
}

// locked runs a transaction while it holds the lock of the card.
func (s *Shop) locked(ctx context.Context, card string, pay func(pgx.Tx) error) error {
	seconds, _ := strconv.Atoi(os.Getenv("LOCK_SECONDS")) // 0 if it is not set
	ttl := time.Duration(max(1, seconds)) * time.Second
	lock := s.locks.NewMutex("lock:card:"+card, redsync.WithExpiry(ttl), redsync.WithRetryDelay(50*time.Millisecond))
	wait, cancel := context.WithTimeout(ctx, 2*ttl)
	defer cancel()
	if err := lock.LockContext(wait); err != nil {
		return fmt.Errorf("cannot lock card %s: %w", card, err)
	}
	defer lock.UnlockContext(ctx) // if this fails, the lock expires
	return pgx.BeginFunc(ctx, s.db, pay)
}
