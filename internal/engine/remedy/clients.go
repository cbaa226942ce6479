package remedy

import "fmt"

// Wait makes a client wait until n of all replicas have its lock.
func Wait(n, all int) Remedy {
	return Remedy{
		Name: "wait", Title: fmt.Sprintf("Wait until %d of %d replicas have the lock", n, all),
		Steps: []Step{
			countReplicas(all),
			step("In your client, send `WAIT %d 100` after each acquire, on the same connection: put both into one pipeline, without MULTI. "+
				"The 100 is a timeout in ms. In go-redis, use the pipeline's `Do`. redsync cannot send WAIT.", n).setting("wait", n),
			step("If the reply is below %d, or an error, release the lock and do not start the work.", n).setting("wait_checked", true),
			step("Do the same after each renewal. If too few replicas confirm a renewal, stop the work before the previous lease expires.").setting("wait_on_extend", true),
		},
		Price: "Each acquire takes one more round trip. Nobody gets the lock " + whileTooFew(n, all),
	}
}

// OneTry keeps redsync from using one value for several tries. The late release of a refused try can remove the next.
func OneTry() Remedy {
	return Remedy{
		Name: "one-try", Title: "Limit redsync to one attempt",
		Steps: []Step{
			step("In your client, create each mutex with `redsync.WithTries(1)`. To retry, call `Lock` again.").setting("tries", 1),
			step("In your client, remove `redsync.WithGenValueFunc` unless it returns a new value for each call."),
		},
		Price: "`Lock` fails at once if the lock is taken, so your code must wait and retry. " +
			"The smaller bug acquire-runs-twice remains: after a broken connection, go-redis sends the acquire twice, which can block the lock for one lease.",
	}
}

// NoSetOnExtend keeps a renewal of redsync from taking a lock that was lost.
func NoSetOnExtend() Remedy {
	return Remedy{
		Name: "no-set-on-extend", Title: "Keep renewals from recreating the key",
		Steps: []Step{step("In your client, remove `redsync.WithSetNXOnExtend()` from each mutex.").setting("set_nx_on_extend", false)},
		Price: "A renewal fails if most servers have lost the key.",
	}
}

// LimitsOf names the failures that a guard does not prevent, for a test without faults of the database. The text begins with a space, or is "".
func LimitsOf(guard string) string {
	if guard != "version" {
		return ""
	}
	return " Compare-and-set does not cover a retry after a lost reply, a side effect such as an e-mail, or a database failover."
}
