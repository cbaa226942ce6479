package tolerance

import "time"

// Search holds the limits by which a search explains a finding. None of them decides whether a run has failed.
type Search struct {
	Moment      time.Duration // a time that is too short to name
	Turn        time.Duration // a command that waits this long for the turn of another host counts as delayed
	Slow        time.Duration // a command or a reply that takes longer counts as late
	Jitter      time.Duration // two runs of one schedule may differ by this, because clients pause at random
	LongPoll    time.Duration // a waiter that pauses for longer can miss the moment of a bug
	LastTry     time.Duration // a client that still renews makes a try this long before the end of its lease
	Abandoned   time.Duration // a leader that steps down with this much of its lease left had no need to
	MostOfLease time.Duration // a delay that explains a success after the lease
	SameHarm    time.Duration // a finding that comes later than this in a test is another one
	LateMessage time.Duration // the delay of a late request or reply
	Timeout     time.Duration // a client that gives up such a message sooner has a timeout of its own
	NearlyOver  time.Duration // the age at which a lease counts as ended
	WholeLease  time.Duration // the least lease that counts as the one that was asked for
	TakenOver   time.Duration // a lock without an expiry that a rival replaces within this time has its lease in its value
	WrongUnit   time.Duration // a longer lease counts as given in a wrong unit
}

// OfSearch computes the limits for a lease.
func OfSearch(lease time.Duration) Search {
	late := lease * 3 / 5
	return Search{
		Moment: lease / 100, Turn: lease / 20, Slow: lease / 10, Jitter: lease / 5, LongPoll: lease / 4, LastTry: lease / 3,
		Abandoned: lease * 2 / 5, MostOfLease: lease / 2, SameHarm: lease / 2, LateMessage: late, Timeout: late * 19 / 20,
		NearlyOver: lease * 9 / 10, WholeLease: lease * 99 / 100, TakenOver: 2 * lease, WrongUnit: 200 * lease,
	}
}
