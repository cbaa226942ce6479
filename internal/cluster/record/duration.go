package record

import (
	"fmt"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/protocol/rediscmd"
)

// ranAt returns the time of a command in the stream, in milliseconds of the server's clock.
//
// Before Redis 7, the stream gives a lease as a duration. Counted from now, the lease would seem too
// long, and the next holder would be blamed. So it counts from the earliest time at which the server
// can have got the request. If that is more than a tenth of the lease ago, the run proves nothing.
func (s *Server) ranAt(c rediscmd.Command) int64 {
	if !c.Expiry.Relative() {
		return s.Clock().UnixMilli()
	}
	now, clock := s.clocks()
	s.mu.Lock()
	var doubt time.Duration
	if len(s.pending) > 0 {
		doubt = now - s.busySince
	}
	s.mu.Unlock()
	if lease := time.Duration(c.Expiry.Until(0, 0)) * time.Millisecond; doubt > lease/10 {
		s.gaveUp.Do(func() {
			s.Rec.Put(&history.Event{Kind: history.Shortage, Text: fmt.Sprintf(
				"%s took up to %s to grant a lease of %s, and does not tell when it ends: use Redis 7 or later", s.Node, doubt.Round(time.Millisecond), lease)})
		})
	}
	return clock.Add(-doubt).UnixMilli()
}
