package host

import "time"

func (s *Server) clockError() time.Duration {
	if s.ClockError == nil {
		return 0
	}
	return s.ClockError()
}

func (s *Server) now() time.Time { return time.Now().Add(s.clockError()) }

// shifted returns the end of a lease on the clock of the host. off is the error of that clock when the lease began.
func shifted(until time.Time, off time.Duration) time.Time {
	if until.IsZero() {
		return until
	}
	return until.Add(off)
}
