package state

import (
	"maps"
	"math"
	"slices"

	"lockchaos/internal/text/lazy"
)

// IsSize reports whether the difference is the number of all rows of its table.
func (d Difference) IsSize() bool { return d.Row == sizeRow }

// IsOrder reports whether the difference is the order of a list's entries.
func (d Difference) IsOrder() bool { return d.Row == Only && d.Column == order }

var requestTable = lazy.Compile(`^[A-Z]+ /`)

// IsRequest reports whether a table has HTTP requests. Its name is then a method and a path.
func IsRequest(table string) bool { return requestTable.MatchString(table) }

// IsAhead reports whether a text is a time that has not come at the end of the run.
func (e End) IsAhead(text string) bool {
	at := e.seconds(text)
	return !math.IsNaN(at) && at > float64(e.Ended.Unix())
}

// Varies reports whether a place is compared only by the clock, or by the number of its new values.
func (b *Baseline) Varies(p Place) bool { return b.varying[p] }

// HasNovelRow reports whether a table has a row that repeats no row of the known states. Rows that differ only in
// numbers or in varying columns count as repeats.
func (b *Baseline) HasNovelRow(table string, got State, known ...State) bool {
	shapes := func(s State) map[string]bool {
		all := map[string]bool{}
		b.each(s, func(name string, _ *Table, r Row) {
			if name != table || r.Key == Only {
				return
			}
			shape := ""
			for _, column := range slices.Sorted(maps.Keys(r.Values)) {
				if p := (Place{table, "", column}); !b.varying[p] && !b.varying[Place{table, r.Key, column}] && !b.ignored(p) {
					shape += column + "=" + digits.ReplaceAllString(r.Values[column], "0") + " "
				}
			}
			all[shape] = true
		})
		return all
	}
	novel := shapes(got)
	for _, s := range known {
		for shape := range shapes(s) {
			delete(novel, shape)
		}
	}
	return len(novel) > 0
}
