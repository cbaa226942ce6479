package answer

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
)

// This file writes the commands that an answer proposes.

// howOften returns a command that counts the failures of some rows, and these rows. The command is "" if there is none.
func howOften(t *result.Table) (command string, rows []*result.Row) {
	var faults []string
	for c := range t.Cells() {
		kind := c.Row.Hammer
		if c.Column.Setup.Address != nil {
			kind = c.Row.HammerBehindAddress
		}
		if kind == "" || !c.Failed() || slices.Contains(faults, kind) {
			continue
		}
		faults = append(faults, kind)
		if !slices.Contains(rows, c.Row) {
			rows = append(rows, c.Row)
		}
	}
	typed := sentences(each(t.Locks, func(l *result.Lock) string { return l.Typed })...)
	if rows == nil || typed == nil {
		return "", nil
	}
	return call(t, "hammer", typed) + " --faults " + strings.Join(faults, ",") + " --for 30m", rows
}

func howOftenWords(rows []*result.Row) string {
	if rows == nil {
		return ""
	}
	names := each(rows, func(r *result.Row) string { return fmt.Sprintf("%q", r.Title) })
	return "A YES says that a failure can happen, not how often. For " + plural.List(names, "and") + ", the hammer counts how many faults break each lock under steady work:"
}

// call returns a command with some columns, and with the times of the table.
func call(t *result.Table, command string, columns []string) string {
	var locks strings.Builder
	w := csv.NewWriter(&locks)          // as the flag reads them
	_ = w.WriteAll([][]string{columns}) // a Builder takes everything
	s, usual := t.Settings, result.Defaults()
	text := fmt.Sprintf("%s %s --locks %s --ttl %s", program.Name(), command, program.Quote(strings.TrimSpace(locks.String())), s.TTL)
	if s.Persistence != "" {
		text += " --persistence " + s.Persistence
	}
	if s.GivenDownAfter != 0 || s.DownAfter != usual.DownAfter {
		text += " --down-after " + s.DownAfter.String()
	}
	return text
}
