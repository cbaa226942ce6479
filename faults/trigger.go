package faults

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"

	"lockchaos/internal/history"
	"lockchaos/internal/text/yamlfile"
)

// Point is the moment just before a step of a host, or just after it. An acquire or extend must have
// succeeded. Other steps also count if they were refused: "w1 wrote" includes a refused write.
type Point struct {
	Host   string
	Do     history.Do
	Before bool
	// Nth counts the point's occurrences, from 1. For the start of a fault, it counts from the start
	// of the run. For the end, it counts from the proof of the fault.
	Nth int
}

// Trigger is a time since the start of the run, or a point. The zero value means "no trigger".
// A point of the host Holder counts only from the time At on.
type Trigger struct {
	At    time.Duration
	Timed bool
	Point Point
	text  string
}

func (t Trigger) IsZero() bool { return t.text == "" }

// String returns the trigger as it was written.
func (t Trigger) String() string { return t.text }

// Later returns the trigger with its time multiplied by n.
func (t Trigger) Later(n int) Trigger { return t.StartingAt(t.At * time.Duration(n)) }

// StartingAt returns the trigger with another time. The step of a named host has no time, and stays as it is.
func (t Trigger) StartingAt(at time.Duration) Trigger {
	switch {
	case t.Timed:
		return At(at)
	case t.Point.Host != Holder:
		return t
	}
	next := On(t.Point)
	if at > 0 {
		next.At, next.text = at, At(at).text+then+next.text
	}
	return next
}

// then separates the time of a trigger from the step of a holder.
const then = " then "

// MarshalText writes the trigger as it was read.
func (t Trigger) MarshalText() ([]byte, error) { return []byte(t.text), nil }

// verbs maps each verb of a trigger to its step. "acquires" is the moment before the step,
// "acquired" the moment after it.
var verbs = map[string]struct {
	do     history.Do
	before bool
}{
	"acquires": {history.Acquire, true}, "acquired": {history.Acquire, false},
	"extends": {history.Extend, true}, "extended": {history.Extend, false},
	"checks": {history.Check, true}, "checked": {history.Check, false},
	"reads": {history.Read, true}, "read": {history.Read, false},
	"writes": {history.Write, true}, "wrote": {history.Write, false},
	"releases": {history.Release, true}, "released": {history.Release, false},
}

// On returns the trigger for a point.
func On(p Point) Trigger {
	word := "after "
	if p.Before {
		word = "before "
	}
	return Trigger{Point: p, text: word + p.words()}
}

// Until returns the order that lets a step wait for a point, but not for longer than within.
func Until(step, after Point, within time.Duration) Order {
	return Order{Step: step, After: On(after), Within: within, text: step.words() + " " + On(after).text + orAfter + within.String()}
}

// NotBefore returns the order that lets a step wait for a time since the start of the run.
func NotBefore(step Point, at time.Duration) Order {
	return Order{Step: step, After: At(at), text: step.words() + " " + At(at).text}
}

// words returns a point as it is written, such as "w1 acquired 3".
func (p Point) words() string {
	text := p.Host
	for verb, v := range verbs {
		if v.do == p.Do && v.before == p.Before {
			text += " " + verb
		}
	}
	if p.Nth > 1 {
		text += " " + strconv.Itoa(p.Nth)
	}
	return text
}

// TriggerHelp explains how to write a trigger.
const TriggerHelp = `expected "at 200ms", "after w1 acquired" or "before w2 writes", ` +
	`with the steps acquires/acquired, reads/read, checks/checked, writes/wrote, extends/extended, releases/released; ` +
	`a number selects a later occurrence: "after w1 acquired 3"`

var (
	timedForm = regexp.MustCompile(`^at (\S+)$`)
	pointForm = regexp.MustCompile(`^(after|before) (w\d+|holder) ([a-z]+)(?: (\d+))?$`)
)

// UnmarshalText reads a trigger.
func (t *Trigger) UnmarshalText(b []byte) error {
	s := strings.Join(strings.Fields(string(b)), " ")
	if at, step, ok := strings.Cut(s, then); ok {
		return t.readTimedStep(at, step)
	}
	if m := timedForm.FindStringSubmatch(s); m != nil {
		d, err := time.ParseDuration(m[1])
		if err != nil || d < 0 {
			return fmt.Errorf("trigger %q: %q is not a time such as 200ms", s, m[1])
		}
		*t = Trigger{At: d, Timed: true, text: s}
		return nil
	}
	m := pointForm.FindStringSubmatch(s)
	if m == nil {
		return fmt.Errorf("trigger %q: %s", s, TriggerHelp)
	}
	p, err := parsePoint(m[2], m[3], m[4])
	if err != nil {
		return fmt.Errorf("trigger %q: %w", s, err)
	}
	if want := map[bool]string{true: "before", false: "after"}[p.Before]; m[1] != want {
		for verb, v := range verbs {
			if v.do == p.Do && v.before != p.Before {
				return fmt.Errorf("trigger %q: write %q or %q", s, m[1]+" "+m[2]+" "+verb, want+" "+m[2]+" "+m[3])
			}
		}
	}
	*t = Trigger{Point: p, text: s}
	return nil
}

// readTimedStep reads the two halves of "at 2s then before holder writes".
func (t *Trigger) readTimedStep(at, step string) error {
	var first, second Trigger
	if err := cmp.Or(first.UnmarshalText([]byte(at)), second.UnmarshalText([]byte(step))); err != nil {
		return err
	}
	if !first.Timed || second.Point.Host != Holder || second.At != 0 {
		return fmt.Errorf(`trigger %q: expected a time and a step of the holder, as in "at 2s then before holder writes"`, at+then+step)
	}
	*t = second.StartingAt(first.At)
	return nil
}

// UnmarshalYAML reads a trigger from a YAML file. An error names the line.
func (t *Trigger) UnmarshalYAML(n ast.Node) error { return yamlfile.Text(n, t) }

func parsePoint(host, verb, nth string) (Point, error) {
	v, ok := verbs[verb]
	if !ok {
		return Point{}, fmt.Errorf("unknown step %q, %s", verb, TriggerHelp)
	}
	p := Point{Host: host, Do: v.do, Before: v.before, Nth: 1}
	if nth != "" {
		n, err := strconv.Atoi(nth)
		if err != nil || n < 1 {
			return Point{}, fmt.Errorf("%q is not a whole number above 0", nth)
		}
		p.Nth = n
	}
	return p, nil
}

// Order makes a step of a host wait for another step, or for a time since the start of the run.
type Order struct {
	Step  Point   // Before is always set
	After Trigger // a time, or a point without Before
	// Within, if set, ends the wait for the point after this time. The order is then not missed.
	Within time.Duration
	text   string
	most   time.Duration // the longest wait for the point; 0 means waitLimit
}

// String returns the order as it was written.
func (o Order) String() string { return o.text }

func (o Order) limit() time.Duration { return cmp.Or(o.Within, max(o.most, waitLimit)) }

// Later returns the order with its times multiplied by n.
func (o Order) Later(n int) Order {
	if order, _, limited := strings.Cut(o.text, orAfter); limited {
		o.Within *= time.Duration(n)
		o.text = order + orAfter + o.Within.String()
		return o
	}
	step := strings.TrimSuffix(o.text, o.After.text)
	o.After = o.After.Later(n)
	o.text = step + o.After.text
	o.most = waitLimit * time.Duration(n)
	return o
}

// MarshalText writes the order as it was read.
func (o Order) MarshalText() ([]byte, error) { return []byte(o.text), nil }

const orderHelp = `expected "w2 acquires after w1 acquired" or "w2 acquires at 100ms"`

// orAfter separates an order from the longest time that it waits.
const orAfter = " or after "

var orderForm = regexp.MustCompile(`^(w\d+) ([a-z]+)(?: (\d+))? ((?:after|at) .+)$`)

// UnmarshalText reads "w2 acquires after w1 acquired".
func (o *Order) UnmarshalText(b []byte) error {
	s := strings.Join(strings.Fields(string(b)), " ")
	m := orderForm.FindStringSubmatch(s)
	if m == nil {
		return fmt.Errorf("order %q: %s", s, orderHelp)
	}
	step, err := parsePoint(m[1], m[2], m[3])
	if err != nil {
		return fmt.Errorf("order %q: %w", s, err)
	}
	if !step.Before {
		return fmt.Errorf("order %q: write the waiting step in the present tense, %s", s, orderHelp)
	}
	var after Trigger
	trigger, limit, limited := strings.Cut(m[4], orAfter)
	if err := after.UnmarshalText([]byte(trigger)); err != nil {
		return fmt.Errorf("order %q: %w", s, err)
	}
	*o = Order{Step: step, After: after, text: s}
	if limited {
		if o.Within, err = time.ParseDuration(limit); err != nil || o.Within <= 0 || after.Timed {
			return fmt.Errorf(`order %q: expected a step and a time above 0, as in "w1 writes after w2 wrote or after 2s"`, s)
		}
	}
	return nil
}

// UnmarshalYAML reads the same text from a YAML file. An error names the line.
func (o *Order) UnmarshalYAML(n ast.Node) error { return yamlfile.Text(n, o) }
