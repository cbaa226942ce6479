package app

import (
	"fmt"

	"lockchaos/internal/commands/app/verdict"
)

const storeID = "Give the job an id that stays the same in each retry, and store it in the same transaction or Lua script as its writes. Skip those writes if the id is already there."

// advice has what each cause means, and its fix. %s stands for the write or the request.
var advice = map[verdict.Cause]string{
	verdict.UncheckedWrite: "The write %s was accepted, although the other copy had changed the data since this copy's read. " +
		"Make the write depend on that read: use compare-and-set on a version column, or a unique key for a new row. A fencing token that only writes carry is not enough.",
	verdict.LateRead: "The write %s was accepted, although the other copy had changed the data between two reads of this copy. " +
		"Read the version together with the data or before it, and compare that version in the write.",
	verdict.IgnoredRejection: "The write %s changed nothing, but the job went on as if it had succeeded. Check its result. If it was rejected, roll back, and start again from the read.",
	verdict.RetriedWrite:     "The write %s was committed, and the job's retry applied it again. " + storeID,
	verdict.ResentWrite: "The write %s was committed, and came again on a new connection. That is the driver's own resend, unless your code has a retry loop around this write. " +
		storeID + " Or turn the driver's retries off, and let the job fail.",
	verdict.SwallowedError: "The job got no reply to %s and did not try again, but it ended as if it had succeeded. Let it fail or retry after a connection error.",
	verdict.SplitCommit: "The write %s was committed apart from the job's later writes, and no retry made the data whole. " +
		"Make all writes in one transaction or Lua script. If they go to different servers, make each safe to repeat, and mark the job as done last.",
	verdict.EarlyRequest: "The request %s was sent before a write that was then rejected or never committed. " +
		"Send the request after the commit, and record it in that transaction, as in an outbox, so that a retry can send it.",
	verdict.LostRequest: "The job committed its write, but never sent the request %s that follows it. " +
		"Let a retry send the request even if the write is done, with the same job id and idempotency key. Or record the request in an outbox, in the same transaction.",
	verdict.ChangingKey:    "The same request %s was sent with different idempotency keys. Derive the key from the job's id, so that each attempt and each copy sends the same key.",
	verdict.KeylessRequest: "The request %s was repeated without an idempotency key. Send a key that is derived from the job's id.",
}

// explanation says what the proxies saw, what the job said, and what to do. It is empty if nothing is known.
func (s Stop) explanation() (text string) {
	if s.Error != "" {
		text = fmt.Sprintf(" The job's own error was \"%s\".", s.Error)
	}
	if format, fits := advice[s.Cause]; fits {
		text += " " + fmt.Sprintf(format, `"`+s.Write+`"`) + " See docs/fencing.md."
	}
	return text
}
