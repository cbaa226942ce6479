package verdict

import (
	"slices"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/text/lists"
)

// Cause is the mistake that the proxies saw in a round with damage. It is empty if no pattern fits.
type Cause string

const (
	UncheckedWrite   Cause = "unchecked-write"    // it was accepted although the other copy had changed the data
	LateRead         Cause = "late-read"          // the same, and the copy had read the table both before and after that change
	IgnoredRejection Cause = "ignored-rejection"  // it changed nothing, and the job went on
	RetriedWrite     Cause = "retried-write"      // it was committed, and the job's retry applied it again
	ResentWrite      Cause = "resent-write"       // the same, but the retry had no other step, as with the resend of a driver
	SwallowedError   Cause = "swallowed-error"    // its reply was lost, and the job reported a success without its work
	SplitCommit      Cause = "split-commit"       // it was committed apart from the rest of the job
	EarlyRequest     Cause = "request-too-early"  // the request was sent, and the write that belongs to it was not committed
	LostRequest      Cause = "request-lost"       // the data was committed, and the request was never sent
	ChangingKey      Cause = "request-key-varies" // the same request was sent with different idempotency keys
	KeylessRequest   Cause = "request-has-no-key" // the request was repeated without an idempotency key
)

// name returns the text of a write for a report.
func (r *Round) name(w Write) string {
	step := lists.Find(r.Steps, func(s Step) bool { return s.Class == w.Class && slices.Equal(s.Tables, w.Tables) })
	if step.Text == "" {
		return w.target()
	}
	return short(step.Text)
}

func (w Write) isData() bool { return !slices.ContainsFunc(w.Tables, state.IsRequest) }

// touching returns the writes to the tables of some differences.
func (all writes) touching(list []state.Difference) writes {
	return all.where(func(w Write) bool {
		return slices.ContainsFunc(list, func(d state.Difference) bool { return state.Among(d.Table, w.Tables) })
	})
}

// causeOfOverlap returns the cause of the damage in an overlapped round, and the write that it is about.
func (j *judge) causeOfOverlap(r *Round) (Cause, string) {
	wrong := lists.Where(j.unlikeTwo(r), func(d state.Difference) bool { return !d.Doubtful })
	extraRequests := lists.Where(wrong, func(d state.Difference) bool { return d.Surplus > 0 && state.IsRequest(d.Table) })
	own, refusals := writes(r.Writes).in(First, Resumed), j.refusals(r)
	if cause, request := keyCause(r, extraRequests); cause == ChangingKey {
		return cause, request
	}
	if at := slices.IndexFunc(own, func(w Write) bool { return w.Fate == Refused && w.Phase == Resumed && len(refusals.like(w)) > 0 }); at >= 0 {
		rejected, later := own[at], own[at+1:].done()
		switch early := own[:at].done().touching(extraRequests); {
		case len(early) > 0:
			return EarlyRequest, r.name(early[0])
		case len(later.like(rejected)) > 0: // the job tried again
		case len(later.where(Write.isData).touching(wrong)) > 0,
			(len(later.where(Write.isData)) > 0 || len(j.hiddenRefusals(r)) > 0) && len(own.touching(wrong).like(rejected)) > 0:
			return IgnoredRejection, r.name(rejected)
		}
	}
	if cause, request := keyCause(r, extraRequests); cause != "" {
		return cause, request
	}
	late := own.in(Resumed).touching(wrong).where(func(w Write) bool { return w.Fate == Accepted && w.isData() })
	reads := func(phase Phase, table string) bool {
		return slices.ContainsFunc(r.Steps, func(s Step) bool {
			return s.Is(Read) && s.Phase == phase && (table == "" || slices.Contains(s.Tables, table))
		})
	}
	switch {
	case len(late) == 0 || len(refusals) > 0 || !reads(First, ""):
		return "", ""
	case reads(First, late[0].Tables[0]) && r.at.Is(Read) && slices.Contains(r.at.Tables, late[0].Tables[0]):
		return LateRead, r.name(late[0])
	}
	return UncheckedWrite, r.name(late[0])
}

// keyCause says why a service would carry out some extra requests.
func keyCause(r *Round, extra []state.Difference) (Cause, string) {
	for _, d := range extra {
		sent := lists.Where(r.End.Requests, func(q state.Request) bool {
			return q.Accepted && state.Among(d.Table, []string{q.Method + " " + q.Path})
		})
		hasKey := func(q state.Request) bool { header, _ := idempotencyKey(q); return header != "" }
		if len(sent) > 0 && !slices.ContainsFunc(sent, hasKey) {
			return KeylessRequest, short(d.Table)
		}
		for i, q := range sent {
			if slices.ContainsFunc(sent[:i], func(earlier state.Request) bool { return isSameRequest(earlier, q) && keyOf(earlier) != keyOf(q) }) {
				return ChangingKey, short(d.Table)
			}
		}
	}
	return "", ""
}

func keyOf(q state.Request) string {
	_, key := idempotencyKey(q)
	return key
}

// causeOfInterruption is like causeOfOverlap for LostReply and Kill.
func (j *judge) causeOfInterruption(r *Round, at Step, damage []deviation) (Cause, string) {
	var extraRequests, lostRequests, excess, missing []state.Difference
	for _, d := range damage {
		switch request := state.IsRequest(d.Table); {
		case request && d.Surplus > 0:
			extraRequests = append(extraRequests, d.Difference)
		case request:
			lostRequests = append(lostRequests, d.Difference)
		case d.isExcess:
			excess = append(excess, d.Difference)
		case d.Table != CheckTable:
			missing = append(missing, d.Difference)
		}
	}
	before, retries := writes(r.Writes).in(First).done(), writes(r.Writes).in(Resumed).done()
	committed, usual := before.where(Write.isData), writes(j.serial.Writes).in(First).done()
	retried := retries.touching(excess).where(func(w Write) bool { return len(committed.like(w)) > 0 })
	key, request := keyCause(r, extraRequests)
	switch {
	case len(retried) > 0 && r.resendsAt(at):
		return ResentWrite, r.name(retried[0])
	case len(retried) > 0:
		return RetriedWrite, r.name(retried[0])
	case key == ChangingKey, key != "" && !r.Reran:
		return key, request
	case len(before.touching(extraRequests)) > 0 && r.Reran && committed.lacks(usual.where(Write.isData)):
		return EarlyRequest, r.name(before.touching(extraRequests)[0])
	case len(lostRequests) > 0 && len(committed) > 0 && len(missing) == 0:
		return LostRequest, short(lostRequests[0].Table)
	case len(missing) > 0 && !r.Reran && len(writes(r.Writes).in(Resumed)) == 0 && !r.readsIn(Resumed):
		return SwallowedError, short(at.Text)
	case len(missing)+len(excess) > 0 && len(committed) > 0 && committed.lacks(usual.where(Write.isData)):
		return SplitCommit, r.name(committed[len(committed)-1])
	}
	return key, request
}

func (r *Round) readsIn(phase Phase) bool {
	return slices.ContainsFunc(r.Steps, func(s Step) bool { return s.Phase == phase && s.Is(Read) })
}

// resendsAt reports whether the interrupted write came again, with nothing but the writes of its pipeline before it.
func (r *Round) resendsAt(at Step) bool {
	after := lists.Where(r.Steps, func(s Step) bool { return s.Phase == Resumed })
	again := slices.IndexFunc(after, func(s Step) bool { return s.Class == at.Class })
	isCommit := len(at.Tables) == 0
	return again >= 0 && !isCommit && !slices.ContainsFunc(after[:again], func(s Step) bool { return !s.Is(Effect) })
}
