package sentinel

import "time"

// instant is a time on the wall clock of a Sentinel, in nanoseconds since 1970. A tick compares dozens of them, which
// would take half of its time with time.Time.
type instant int64

// never is decades before any run.
const never instant = 0

func (s *Sentinel) now() instant { return instant(s.net.Now().UnixNano()) }

func (t instant) Add(d time.Duration) instant       { return t + instant(d) }
func (t instant) Sub(earlier instant) time.Duration { return time.Duration(t - earlier) }
func (t instant) IsZero() bool                      { return t == never }
