// A lock without a server. Its owner value shows what the kit asked for, and it admits two entries.
package main

import (
	"fmt"
	"time"
)

func main() {
	entries := 0
	acquire := func(_ string, ask Ask) (*Grant, error) {
		if entries == 2 {
			return nil, ErrNo
		}
		entries++
		return &Grant{
			Release: func() error { entries--; return nil },
			Extend:  func() error { return nil },
			Owner:   fmt.Sprint(ask.Wait.Milliseconds(), map[bool]string{true: " read "}[ask.Read], ask.TTL.Milliseconds()),
			Since:   time.Now().Add(100 * time.Second),
		}, nil
	}
	Serve(map[string]any{"wait": true, "permits": 2}, func(Init) (Acquire, error) { return acquire, nil })
}
