package chain

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/prose"
)

// This file numbers the steps, for a list and its picture.

// Moment is a step with its number. A read or a check shares that of the step before it, if both are of one worker.
type Moment struct {
	N  int
	At time.Duration
	// Time is At in words. Lane is the worker or server on which a picture marks it, or history.Resource, or "".
	Time, Lane string
	// Clause begins in lower case, and has no full stop at its end.
	Clause string
}

// Moments returns the numbered steps.
func (c Chain) Moments() (all []Moment) {
	for i, s := range c {
		if last := len(all) - 1; i > 0 && s.continues(c[i-1]) {
			all[last].Clause += ". It " + strings.TrimPrefix(s.clause(), s.Actor+" ")
			continue
		}
		all = append(all, Moment{N: len(all) + 1, At: s.At, Time: c.time(s.At), Lane: s.lane(), Clause: s.clause()})
	}
	return all
}

// continues reports whether a step follows so soon after a grant that both are one moment.
func (s Step) continues(before Step) bool {
	const soon = 100 * time.Millisecond
	isGrant := before.What == Granted || before.What == Claims
	return s.What == Reads && isGrant && s.Actor == before.Actor && s.At-before.At < soon
}

func (s Step) lane() string {
	switch {
	case s.What == Writes || s.What == Refused || s.What == Repeats || s.What == JobLost:
		return history.Resource
	case s.Fault != nil:
		return cmp.Or(s.Fault.Hit...)
	}
	return cmp.Or(s.Actor, cmp.Or(s.Servers...))
}

// time has more digits in a short chain.
func (c Chain) time(at time.Duration) string {
	digits := 2
	if c[len(c)-1].At-c[0].At < time.Second {
		digits = 3
	}
	return fmt.Sprintf("%.*f s", digits, at.Seconds())
}

// startsWithName matches the name of a worker or a server, such as w1, which keeps its small letter.
var startsWithName = lazy.Compile(`^[a-z]+[0-9]`)

// Sentence returns the words of a moment without its time.
func (m Moment) Sentence() string {
	if startsWithName.MatchString(m.Clause) {
		return m.Clause + "."
	}
	return prose.Capital(m.Clause) + "."
}

// Lines has an item of a numbered list for each moment, as in "1.04 s: w1 is paused."
func (c Chain) Lines() (all []string) {
	for _, m := range c.Moments() {
		all = append(all, m.Time+": "+m.Sentence())
	}
	return all
}

// Words returns the chain as one paragraph, for a place that has no room for a list.
func (c Chain) Words() string {
	var all []string
	for _, m := range c.Moments() {
		all = append(all, "At "+m.Time+", "+m.Clause+".")
	}
	return strings.Join(all, " ")
}
