// Package relay is an outbox relay with a leader. The leader publishes the events of an outbox in
// their order. After each one, it removes the oldest event from the outbox.
package relay

import (
	"context"
	"fmt"

	"lockchaos/workloads/workload"
)

// Workload is the relay. Each publish removes one event from the outbox, so the number of the next
// event is the number of publishes plus one.
func Workload() workload.Workload {
	return workload.Workload{
		Name:  "relay",
		About: "the worker with the lock is the leader, and publishes the events of an outbox to a topic, in order. After it has published an event, it removes the oldest event from the outbox. The key workload.writes sets how many events it publishes before it releases the lock",
		Host:  func() workload.Section { return lead },
		Next:  workload.Log,
		Size:  workload.LogSize,
		Invariants: []workload.Invariant{
			{ID: "lost-event", Means: "An event was never published. Two leaders both published event 1, and each removed the oldest event, so event 2 was lost", Broken: func(topic int64) (int, string) {
				n, _ := workload.Repeats(topic)
				size := int(workload.LogSize(topic))
				return n, fmt.Sprintf("%d events were removed from the outbox, and only %d of them were published", size, size-n)
			}},
			{ID: "repeated-event", Cost: true, Means: "An event was published more than once. This can happen with every relay, so consumers must expect it", Broken: func(topic int64) (int, string) {
				n, event := workload.Repeats(topic)
				return n, fmt.Sprintf("event %d was published %d times", event, workload.Times(topic, event))
			}},
			{ID: "reordered-event", Cost: true, Means: "Events were published in the wrong order", Broken: reordered},
		},
		Redis:    workload.RedisLog,
		Postgres: workload.PostgresLog("topic", "event"),
		Forms:    forms(),
	}
}

func lead(ctx context.Context, s workload.Steps, o workload.Settings, g *workload.Grant) error {
	_, err := workload.Update(ctx, s, o, g, func(seen workload.Answer) (int64, bool) {
		event := workload.LogSize(seen.Value) + 1
		return event, workload.CanLog(seen.Value, event)
	})
	return err
}

func reordered(topic int64) (int, string) {
	n, last, words := 0, int64(0), ""
	for _, e := range workload.Logged(topic) {
		if e < last {
			n, words = n+1, fmt.Sprintf("event %d was published after event %d", e, last)
		}
		last = max(last, e)
	}
	return n, words
}

// forms returns the ways to publish an event.
func forms() []workload.Form {
	none := workload.Form{
		Name: workload.None, About: "the topic takes every event, so only the lock prevents two leaders",
		Redis:    workload.Step{Write: workload.RedisAppend},
		Postgres: workload.Step{Write: `INSERT INTO topic VALUES (asked)`},
	}
	fence := none.Fenced("the topic refuses events with the fencing token of an earlier leader")
	key := none
	key.Name, key.About, key.Relies = "idempotency-key", "consumers remember the id of each event, and ignore an event that comes a second time", workload.Itself
	key.Noun = "a unique key for each event"
	key.Redis.Allow = `action == "read" or ` + workload.RedisNew
	key.Postgres.Allow = `action = 'read' OR NOT EXISTS (SELECT FROM topic WHERE event = asked)`
	return []workload.Form{none, fence, key, none.FencedOnWrites()}
}
