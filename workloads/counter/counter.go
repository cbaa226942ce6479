// Package counter is the simplest work under a lock: read a number, work, and write it
// back plus one.
package counter

import (
	"context"

	"lockchaos/workloads/workload"
)

// Workload is the counter.
func Workload() workload.Workload {
	return workload.Workload{
		Name:     "counter",
		About:    "each worker takes the lock, reads a counter, works, and writes the value plus one. The key workload.writes sets the number of writes in a round",
		Host:     func() workload.Section { return section },
		Next:     func(value, _ int64) int64 { return value + 1 },
		Redis:    workload.Store{Value: `redis.call("GET", KEYS[1]) or "0"`},
		Postgres: workload.Store{Setup: `CREATE TABLE counter AS SELECT 0::bigint AS value; CREATE TABLE jobs (id bigint PRIMARY KEY)`, Value: `(SELECT value FROM counter)`},
		Forms:    forms(),
	}
}

func section(ctx context.Context, s workload.Steps, o workload.Settings, g *workload.Grant) error {
	_, err := workload.Update(ctx, s, o, g, func(seen workload.Answer) (int64, bool) { return seen.Value + 1, true })
	return err
}
