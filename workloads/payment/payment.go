// Package payment charges orders under a lock. Each order must be charged once, although every host
// receives it, as with webhooks that are delivered more than once.
package payment

import (
	"context"
	"fmt"

	"lockchaos/internal/history"
	"lockchaos/workloads/workload"
)

// Workload is the charging of orders.
func Workload() workload.Workload {
	return workload.Workload{
		Name:  "payment",
		About: "every worker receives every order. A worker takes the lock, and charges the order unless it has already been charged",
		Host:  host,
		Next:  workload.Log,
		Size:  workload.LogSize,
		Invariants: []workload.Invariant{{ID: "double-charge", Means: "An order was charged more than once", Broken: func(charges int64) (int, string) {
			n, order := workload.Repeats(charges)
			return n, fmt.Sprintf("order %d was charged %d times", order, workload.Times(charges, order))
		}}},
		Redis:    workload.RedisLog,
		Postgres: workload.PostgresLog("charges", "order_id"),
		Forms:    forms(),
	}
}

// host handles the orders one after another. If the answer to a charge is lost, it handles the
// order again.
func host() workload.Section {
	order := int64(1)
	return func(ctx context.Context, s workload.Steps, o workload.Settings, g *workload.Grant) error {
		o.Writes = 1
		looked := false
		last, err := workload.Update(ctx, s, o, g, func(seen workload.Answer) (int64, bool) {
			looked = true
			return order, workload.CanLog(seen.Value, order) && workload.Times(seen.Value, order) == 0
		})
		if looked && last.Result != history.Unknown && last.Result != history.Failed {
			order++
		}
		return err
	}
}

// forms returns the ways to charge an order.
func forms() []workload.Form {
	redis := workload.Step{Write: workload.RedisAppend}
	postgres := workload.Step{Write: `INSERT INTO charges VALUES (asked)`}
	none := workload.Form{Name: workload.None, About: "the payment provider executes every charge, so only the lock prevents a second one", Redis: redis, Postgres: postgres}
	fence := none.Fenced("the provider refuses a fencing token below the highest that it has seen")
	atomic := workload.Form{Name: "atomic", About: "the order id is a unique key in the database, or an idempotency key at the provider, so no lock is needed", Relies: workload.Itself,
		Noun: "a unique key for the order", Redis: redis, Postgres: postgres}
	atomic.Redis.Allow = `action == "read" or ` + workload.RedisNew
	atomic.Postgres.Allow = `action = 'read' OR NOT EXISTS (SELECT FROM charges WHERE order_id = asked)`
	return []workload.Form{none, fence, atomic, none.FencedOnWrites()}
}
