package search

import (
	"slices"
	"strings"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/text/input"
)

// This file reads --faults.

func parseFaults(names []string) (named []*catalogue.Fault, err error) {
	for _, name := range names {
		switch f, err := catalogue.Parse(name); {
		case name == "random":
			return nil, input.BadValue("faults", "random: versus searches the listed faults, and does not draw random ones. Use hammer --faults random, or --seeds for random moments")
		case strings.Contains(name, "+"):
			return nil, input.BadValue("faults", "%s: versus searches one fault at a time. List them with a comma, or combine them with hammer --faults %[1]s", name)
		case err != nil:
			return nil, input.BadValue("faults", "%w", err)
		case f.OfDatabase:
			return nil, input.BadValue("faults", "%s: versus compares locks, and this fault does not depend on the lock. Use hammer --faults %[1]s", name)
		default:
			named = append(named, f)
		}
	}
	return named, nil
}

// chooseRows gives the plan the named faults with their variants, or else all. It always has the row without a fault.
func (p *Plan) chooseRows(named []*catalogue.Fault) {
	p.rows = []*row{rowOf(noFault)}
	for _, f := range catalogue.All() {
		if named == nil || slices.Contains(named, f) || slices.Contains(named, f.Of) {
			p.rows = append(p.rows, rowOf(f))
		}
	}
	if named == nil && slices.ContainsFunc(p.locks, func(l *lock) bool { return l.on.IsSharded }) {
		p.rows = append(p.rows, rowOf(clusterRedlock))
	}
}

// checkTargets refuses a fault that can happen to none of the locks.
func (p *Plan) checkTargets(named []*catalogue.Fault) error {
	for _, f := range named {
		if !slices.ContainsFunc(p.Locks, func(l *tally.Search) bool { return l.Case(f) != nil }) {
			return input.BadValue("faults", "%s: it needs %s", f.Name, f.Needs)
		}
	}
	return nil
}
