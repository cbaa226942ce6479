package state

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Place is the place of one value.
type Place struct{ Table, Row, Column string }

func (p Place) String() string {
	return strings.Join(strings.Fields(p.Table+" "+p.Row+" "+p.Column), " ")
}

// Difference is a value that two states disagree on.
type Difference struct {
	Place
	Want, Got string
	Count     bool // the value is a number of rows
	Surplus   int  // for a number of rows, Got minus Want
	Doubtful  bool // the difference may have a harmless cause

	counted string // the column whose values were counted, if Place has none
}

// ColumnName returns the table and the column, in the same format as Baseline.Varying. For the size of
// a table, it returns only the table.
func (d Difference) ColumnName() string {
	if d.Row == sizeRow {
		return d.Table
	}
	return Place{Table: d.Table, Column: cmp.Or(d.Column, d.counted)}.String()
}

// Baseline knows which values are the same in all runs that should have the same outcome.
type Baseline struct {
	ignored  func(Place) bool
	named    map[Place]bool  // tables and rows that can be found by their name or key
	families map[string]bool // families of tables whose names change
	varying  map[Place]bool  // without a row, the column of all rows that have no steady key

	ends    []End
	initial map[Place][]string   // the values at the varying places before the runs
	varied  []map[Place][]string // for each run, its values at the varying places
}

// NewBaseline compares the ends of runs that began with start.
func NewBaseline(start State, ends []End, ignored func(Place) bool) *Baseline {
	b := &Baseline{ends: ends, ignored: ignored, named: map[Place]bool{}, families: map[string]bool{}, varying: map[Place]bool{}}
	seen := map[Place]int{}
	for _, s := range ends {
		for p := range s.names() {
			seen[p]++
		}
	}
	for p, n := range seen {
		b.named[p] = n == len(ends)
	}
	for p := range start.names() {
		b.named[p] = b.named[p] || seen[p] == 0
	}
	for _, s := range ends {
		for name, t := range s.State {
			if !b.named[Place{Table: name}] && t.Family != "" {
				b.families[t.Family] = true
			}
		}
	}
	for _, view := range []func(State) map[Place]value{b.columns, b.values} {
		first := view(ends[0].State)
		for _, s := range ends[1:] {
			for _, d := range differences(first, view(s.State)) {
				b.varying[d.Place] = true
			}
		}
	}
	b.initial = b.varyingValues(start)
	for _, s := range ends {
		b.varied = append(b.varied, b.varyingValues(s.State))
	}
	return b
}

func (s State) names() map[Place]bool {
	all := map[Place]bool{}
	for name, t := range s {
		all[Place{Table: name}] = true
		for _, r := range t.Rows {
			all[Place{Table: name, Row: r.Key}] = true
		}
	}
	return all
}

// value is a text, or a number of rows.
type value struct {
	text string
	rows int
}

// each visits all rows. It removes each key that is not the same in all runs.
func (b *Baseline) each(s State, visit func(name string, t *Table, r Row)) {
	for name, t := range s {
		if b.ignored(Place{Table: name}) {
			continue
		}
		if !b.named[Place{Table: name}] && b.families[t.Family] {
			name = t.Family
		}
		for _, r := range t.Rows {
			if !b.named[Place{Table: name, Row: r.Key}] {
				r.Key = ""
			}
			visit(name, t, r)
		}
		visit(name, t, Row{Only, t.Facts})
	}
}

// columns returns the sorted content of each column, for the rows without a steady key.
func (b *Baseline) columns(s State) map[Place]value {
	lists := map[Place][]string{}
	b.each(s, func(table string, _ *Table, r Row) {
		for name, text := range r.Values {
			if p := (Place{table, "", name}); r.Key == "" {
				lists[p] = append(lists[p], text)
			}
		}
	})
	all := map[Place]value{}
	for p, list := range lists {
		slices.Sort(list)
		all[p] = value{text: fmt.Sprintf("%q", list)}
	}
	return all
}

// values returns all that is compared: the size of each table, each value of a row with a steady key,
// and how often each other row occurs.
func (b *Baseline) values(s State) map[Place]value {
	all := map[Place]value{}
	count := func(p Place) { all[p] = value{rows: all[p].rows + 1} }
	b.each(s, func(table string, t *Table, r Row) {
		if r.Key != Only {
			count(Place{table, sizeRow, t.Unit})
		}
		if r.Key == "" {
			if content := b.content(table, r); content != "" {
				count(Place{Table: table, Row: t.Unit + " with " + content})
			}
			return
		}
		for name, text := range r.Values {
			if p := (Place{table, r.Key, name}); !b.varying[p] && !b.ignored(p) {
				all[p] = value{text: cmp.Or(text, "empty")}
			}
		}
	})
	return all
}

// sizeRow is the row of the place that has the size of a table. A report does not show it.
const sizeRow = "\t"

const missing = "missing"

func differences(want, got map[Place]value) (list []Difference) {
	both := maps.Clone(want)
	maps.Copy(both, got)
	for p, either := range both {
		switch w, g := want[p], got[p]; {
		case w == g:
		case either.rows > 0:
			list = append(list, Difference{Place: p, Want: strconv.Itoa(w.rows), Got: strconv.Itoa(g.rows), Count: true, Surplus: g.rows - w.rows})
		default:
			list = append(list, Difference{Place: p, Want: cmp.Or(w.text, missing), Got: cmp.Or(g.text, missing)})
		}
	}
	slices.SortFunc(list, func(a, b Difference) int { return strings.Compare(a.String(), b.String()) })
	return list
}

// Changes returns all steady values that differ between two states.
func (b *Baseline) Changes(from, to State) []Difference {
	return slices.DeleteFunc(differences(b.values(from), b.values(to)), func(d Difference) bool { return b.varying[d.Place] || b.ignored(d.Place) })
}

// Compare returns the differences between the first serial run and another run. If a table has another
// size, it does not also list the rows.
func (b *Baseline) Compare(got End) (list []Difference) {
	want, resized := b.ends[0], map[string]bool{}
	columns := differences(b.columns(want.State), b.columns(got.State))
	for _, d := range b.Changes(want.State, got.State) { // the size of a table comes before its rows
		w, g := want.State[d.Table], got.State[d.Table]
		t := cmp.Or(w, g, &Table{})
		fleeting := t.TTL > 0 && (w == nil || g == nil)
		expired := fleeting && t.TTL <= max(got.Ended.Sub(got.Began), want.Ended.Sub(want.Began))
		if expired || d.Count && resized[d.Table] {
			continue
		}
		if d.Row == sizeRow {
			resized[d.Table] = true
			d.Got += got.note(d)
		} else if d.Count {
			d.counted = b.onlyColumn(columns, d.Table)
		}
		d.Doubtful = fleeting || slices.Contains(t.MaybeIDs, cmp.Or(d.Column, d.counted))
		list = append(list, d)
	}
	list = append(list, b.compareVarying(got)...)
	for _, d := range b.reordered(got.State) {
		if !slices.ContainsFunc(list, func(other Difference) bool { return other.Table == d.Table }) {
			list = append(list, d)
		}
	}
	return list
}

// onlyColumn returns the compared column of a table that differs, or "" if there are several.
func (b *Baseline) onlyColumn(columns []Difference, table string) string {
	columns = slices.DeleteFunc(slices.Clone(columns), func(d Difference) bool { return d.Table != table || b.varying[d.Place] || b.ignored(d.Place) })
	if len(columns) != 1 {
		return ""
	}
	return columns[0].Column
}

func (s State) note(d Difference) string {
	if cmp.Or(cmp.Compare(len(d.Got), len(d.Want)), cmp.Compare(d.Got, d.Want)) > 0 {
		for name, t := range s {
			if t.Note != "" && (name == d.Table || t.Family == d.Table) {
				return ", " + t.Note
			}
		}
	}
	return ""
}

// Varying lists the columns with values that are not compared, because they differ between the runs.
func (b *Baseline) Varying() []string {
	all := map[string]bool{}
	for p := range b.varying {
		if p.Row != Only || p.Column != expiry { // it always follows the clock
			all[Place{Table: p.Table, Column: p.Column}.String()] = true
		}
	}
	for family := range b.families {
		all["the names of "+family] = true
	}
	return slices.Sorted(maps.Keys(all))
}
