package state

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// order is the name of the fact that says in which order a list has its entries.
const order = "order"

// reordered finds the lists whose entries are not in the order on which all serial runs agree. Each difference is
// doubtful, because only the user knows whether the reader of a list needs that order.
func (b *Baseline) reordered(got State) (list []Difference) {
	want := b.orders(b.ends[0].State)
	for _, d := range differences(want, b.orders(got)) {
		steady := !slices.ContainsFunc(b.ends[1:], func(run End) bool { return b.orders(run.State)[d.Place] != want[d.Place] })
		if steady && d.Want != missing && d.Got != missing && !b.ignored(d.Place) {
			d.Doubtful = true
			list = append(list, d)
		}
	}
	return list
}

// orders returns the entries of each list as one text, without the values that are not compared.
func (b *Baseline) orders(s State) map[Place]value {
	entries, names := map[*Table][]string{}, map[*Table]string{}
	b.each(s, func(table string, t *Table, r Row) {
		if t.Ordered && r.Key == "" {
			entries[t], names[t] = append(entries[t], b.content(table, r)), table
		}
	})
	family := map[string][]string{} // lists whose names change share one name
	for t, name := range names {
		family[name] = append(family[name], "["+strings.Join(entries[t], ", ")+"]")
	}
	all := map[Place]value{}
	for name, lists := range family {
		slices.Sort(lists)
		all[Place{name, Only, order}] = value{text: strings.Join(lists, " ")}
	}
	return all
}

// content returns the compared values of a row without a steady key.
func (b *Baseline) content(table string, r Row) string {
	var values []string
	for _, name := range slices.Sorted(maps.Keys(r.Values)) {
		if p := (Place{table, "", name}); !b.varying[p] && !b.ignored(p) {
			values = append(values, strings.TrimPrefix(name+"="+cmp.Or(r.Values[name], `""`), "="))
		}
	}
	return strings.Join(values, " ")
}
