package deployment

import "time"

// The tests of snippets run hammer, which imports this package. So they are outside of it.
const (
	AfterTimeout, AfterResend, SecondHolder = afterTimeout, afterResend, secondHolder
	WholeOutage                             = wholeOutage
)

// OnLeftoverKey has each sentence by which an advice admits a key that stays until its lease expires.
var OnLeftoverKey = []string{leftoverKey, redissonLeftover, wrapperLeftover}

func (c Cure) LongestCall() time.Duration { return c.longestCall }
