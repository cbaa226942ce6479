// Package nightly is a job that should run once each night, although it is scheduled on every host.
// A host takes the lock, checks whether the job has run, records that it starts, and runs it.
package nightly

import (
	"context"
	"fmt"

	"lockchaos/internal/history"
	"lockchaos/workloads/workload"
)

// nights is the number of nights. A log has entries from 1 to 9. Each night needs two of them:
// noted(n) means that a host has started the job, and ran(n) that the job has run.
const nights = 4

func noted(night int64) int64 { return 2*night - 1 }
func ran(night int64) int64   { return 2 * night }

// Workload is the job.
func Workload() workload.Workload {
	return workload.Workload{
		Name:  "nightly",
		About: fmt.Sprintf("all workers start the same job on each of %d nights. A worker takes the lock and checks whether the job has already run. If not, it records the start and runs the job", nights),
		Host:  host,
		Next:  workload.Log,
		Size:  workload.LogSize,
		Race:  workload.Race{Writes: 1},
		Invariants: []workload.Invariant{
			{ID: "double-run", Means: "A job ran more than once in one night", Broken: double},
			{ID: "missed-run", Cost: true, Means: "The job was skipped for one night, because a worker recorded its start and then died", Broken: missed},
		},
		Redis:    workload.RedisLog,
		Postgres: workload.PostgresLog("jobs", "step"),
		Forms:    forms(),
	}
}

// host handles one night after the other. A night is over when the job has run, or when another
// host has recorded its start.
func host() workload.Section {
	night := int64(1)
	return func(ctx context.Context, s workload.Steps, o workload.Settings, g *workload.Grant) error {
		o.Writes = 2
		log, next := int64(0), noted(night)
		last, err := workload.Update(ctx, s, o, g, func(seen workload.Answer) (int64, bool) {
			log = seen.Value
			step := next
			next = ran(night)
			return step, workload.Times(log, ran(night)) == 0 && workload.CanLog(log, step)
		})
		if workload.Times(max(log, last.Value), ran(night)) > 0 || last.Result == history.Refused {
			night++
		}
		return err
	}
}

func double(jobs int64) (int, string) {
	n, words := 0, ""
	for night := int64(1); night <= nights; night++ {
		if times := workload.Times(jobs, ran(night)); times > 1 {
			n, words = n+times-1, fmt.Sprintf("the job of night %d ran %d times", night, times)
		}
	}
	return n, words
}

// missed counts nights in which the job did not run, although it ran in the next night.
func missed(jobs int64) (int, string) {
	n, words := 0, ""
	for night := int64(1); night < nights; night++ {
		if workload.Times(jobs, ran(night)) == 0 && workload.Times(jobs, ran(night+1)) > 0 {
			n, words = n+1, fmt.Sprintf("the job of night %d did not run", night)
		}
	}
	return n, words
}

// forms returns the ways to record that the job starts.
func forms() []workload.Form {
	none := workload.Form{
		Name: workload.None, About: "only the lock prevents a second run, which costs time but does no damage", Relies: workload.Nothing,
		Redis:    workload.Step{Write: workload.RedisAppend},
		Postgres: workload.Step{Write: `INSERT INTO jobs VALUES (asked)`},
	}
	once := none
	once.Name, once.About, once.Relies = "run-once", "a table has one row for each night, with a unique key. Only the worker that inserts the row runs the job", workload.Itself
	once.Noun = "a unique key for the night"
	once.Redis.Allow = `action == "read" or asked % 2 == 0 or ` + workload.RedisNew
	once.Postgres.Allow = `action = 'read' OR asked % 2 = 0 OR NOT EXISTS (SELECT FROM jobs WHERE step = asked)`
	return []workload.Form{none, once}
}
