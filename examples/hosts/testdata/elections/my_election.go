// Elections without a server. The name chooses the shape.
package main

import "errors"

func main() {
	ServeElection(func(c Candidate) (Election, error) {
		fail := func() error {
			c.Elected()
			return errors.New("no server")
		}
		wins := func() bool { return true }
		return map[string]Election{"work": {Run: c.Work}, "tick": {Tick: wins, Release: c.Lost}, "error": {Run: fail}}[c.Name], nil
	})
}
