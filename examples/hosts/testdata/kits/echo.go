// A lock without a server. Its owner value shows what the kit asked for, and it admits two entries.
package main

import (
	"fmt"
	"time"
)

func main() {
	entries := map[bool]int{} // by Ask.Read
	acquire := func(_ string, ask Ask) (*Grant, error) {
		if entries[true]+entries[false] == 2 {
			return nil, ErrNo
		}
		entries[ask.Read]++
		return &Grant{
			Release: func() error { entries[ask.Read]--; return nil },
			Extend: func() error {
				if !ask.Read || entries[false] > 0 {
					return ErrNo
				}
				return nil
			},
			Owner: fmt.Sprint(ask.Wait.Milliseconds(), map[bool]string{true: " read "}[ask.Read], ask.TTL.Milliseconds()),
			Since: time.Now().Add(100 * time.Second),
		}, nil
	}
	Serve(map[string]any{"wait": true, "permits": 2}, func(Init) (Acquire, error) { return acquire, nil })
}
