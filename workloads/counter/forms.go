package counter

import "lockchaos/workloads/workload"

// forms returns the ways to write the counter.
func forms() []workload.Form {
	set := workload.Step{Write: `redis.call("SET", KEYS[1], asked)`}
	update := workload.Step{Write: `UPDATE counter SET value = asked`}
	all := []workload.Form{
		{Name: workload.None, About: "the resource accepts every write, so only the lock protects it"},
		{Name: "fence", About: "each write carries its fencing token, and the resource refuses a token that is lower than that of an earlier write",
			Relies: workload.Tokens, Fence: workload.Fence{Equal: workload.EqualOwn}},
		{Name: "fence-read", About: "like fence, but reads carry the token too, so the old holder is refused as soon as the new holder has read",
			Relies: workload.Tokens, Fence: workload.Fence{Equal: workload.EqualOwn, Reads: true}},
		{Name: "fence-greater", About: "a fencing check with a common bug: it accepts only a higher token, so it refuses the second write of the same holder",
			Relies: workload.Tokens, Fence: workload.Fence{Equal: workload.EqualNone}},
		{Name: "fence-greater-or-equal", About: "like fence, but it also accepts an equal token from another worker, so two workers with the same token can both write",
			Relies: workload.Tokens, Fence: workload.Fence{Equal: workload.EqualAll}},
	}
	for i := range all {
		all[i].Redis, all[i].Postgres = set, update
	}
	version := workload.Form{Name: "version", About: "compare-and-set: a write succeeds only if the data still has the version that the worker read. It needs no token",
		Noun: "compare-and-set on a version column", ShortNoun: "compare-and-set",
		Relies:   workload.Itself,
		Redis:    workload.Step{Allow: `action == "read" or seen == version`, Write: set.Write},
		Postgres: workload.Step{Allow: `action = 'read' OR seen = version`, Write: update.Write}}
	return append(all, version,
		workload.Form{Name: "atomic", About: "the resource increments the counter atomically, so the count is right without a lock",
			Relies:   workload.Itself,
			Redis:    workload.Step{Write: `redis.call("INCR", KEYS[1])`},
			Postgres: workload.Step{Write: `UPDATE counter SET value = value + 1`}},
		workload.Form{Name: workload.IdempotencyKey, About: "compare-and-set that stores the id of the job in the same transaction, so a repeated job takes effect once",
			Noun: "compare-and-set and an idempotency key", ShortNoun: "an idempotency key",
			Relies: workload.Itself, Idempotent: true,
			Redis: workload.Step{
				Repeated: `redis.call("HEXISTS", KEYS[2], job) == 1`, Allow: version.Redis.Allow,
				Write: set.Write + ` redis.call("HSET", KEYS[2], job, op)`},
			Postgres: workload.Step{
				Repeated: `EXISTS (SELECT FROM jobs WHERE id = job)`, Allow: version.Postgres.Allow,
				Write: update.Write + `; INSERT INTO jobs VALUES (job)`}},
	)
}
