package host

import (
	"time"

	"lockchaos/internal/history"
)

// RequestFor returns the request for the call of an operation. key is the name of the lock for the host.
func RequestFor(call history.Event, key string) Request {
	return Request{
		ID: call.Op, Op: string(call.Do), Lock: key, Grant: call.Grant, Mode: call.Mode,
		WaitMS: float64(call.Wait) / float64(time.Millisecond), TTLMS: float64(call.TTL) / float64(time.Millisecond),
	}
}

// ResultOf maps an error of a host to the result of an operation.
func ResultOf(do history.Do, e *Error) history.Result {
	switch {
	case e.Code == CodeRefused && do == history.Acquire:
		return history.Refused
	case e.Code == CodeLost && do != history.Acquire:
		return history.Gone
	case e.Definite:
		return history.Failed
	}
	return history.Unknown
}
