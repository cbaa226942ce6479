package state

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A place varies if serial runs leave different values there. Such a place cannot be compared as it is.
// A time is compared by the clock of its run. A UUID, or a number from a sequence, carries no amount.
// Each other varying place is opaque: it may hide damage.

// varyingValues returns the sorted values at each varying place.
func (b *Baseline) varyingValues(s State) map[Place][]string {
	lists := map[Place][]string{}
	b.each(s, func(table string, t *Table, r Row) {
		add := func(p Place, text string) {
			if b.varying[p] && !b.ignored(p) {
				lists[p] = append(lists[p], text)
			}
		}
		if r.Key != Only {
			add(Place{table, sizeRow, t.Unit}, "row")
		}
		for name, text := range r.Values {
			add(Place{table, r.Key, name}, text)
		}
	})
	for _, list := range lists {
		slices.Sort(list)
	}
	return lists
}

// Opaque returns the opaque places that differ between two states.
func (b *Baseline) Opaque(from, to State) (list []Place) {
	before, after := b.varyingValues(from), b.varyingValues(to)
	for p := range b.varying {
		if !slices.Equal(before[p], after[p]) && !b.isTime(p) && !b.isID(p) && !b.isNumbered(p) {
			list = append(list, p)
		}
	}
	slices.SortFunc(list, func(a, b Place) int { return strings.Compare(a.String(), b.String()) })
	return list
}

// all reports whether each value of the serial runs at a place is NULL or passes a test.
func (b *Baseline) all(p Place, test func(text string, run End) bool) bool {
	for i, run := range b.ends {
		if slices.ContainsFunc(b.varied[i][p], func(text string) bool { return !strings.EqualFold(text, null) && !test(text, run) }) {
			return false
		}
	}
	return slices.ContainsFunc(b.varied, func(values map[Place][]string) bool { return len(values[p]) > 0 })
}

var uuid = regexp.MustCompile(`^(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

func (b *Baseline) isID(p Place) bool {
	return b.all(p, func(text string, _ End) bool { return uuid.MatchString(text) })
}

// Skip is how many numbers each sequence skips before a run that has End.Skipped.
const Skip = 1009

var digits = regexp.MustCompile(`\d+`)

// isNumbered reports whether a place varies only because sequences have skipped numbers.
func (b *Baseline) isNumbered(p Place) bool {
	of := func(i int) []string {
		list := slices.Clone(b.varied[i][p])
		for j := 0; j < len(list) && slices.ContainsFunc(b.ends, func(e End) bool { return e.Skipped }); j++ {
			list[j] = digits.ReplaceAllStringFunc(list[j], func(text string) string {
				n, err := strconv.ParseUint(text, 10, 64)
				if err != nil {
					return text
				}
				return strconv.FormatUint(n%Skip, 10)
			})
		}
		slices.Sort(list)
		return list
	}
	for i, run := range b.ends {
		if !slices.Equal(of(i), of(0)) || !run.Skipped && !slices.Equal(b.varied[i][p], b.varied[0][p]) {
			return false
		}
	}
	return true
}

// compareVarying returns the differences that show although a place varies.
func (b *Baseline) compareVarying(got End) (list []Difference) {
	all := b.varyingValues(got.State)
	for p := range b.varying {
		values, single := all[p], p.Row == Only && got.State[p.Table] != nil
		resized := slices.ContainsFunc(b.varied, func(run map[Place][]string) bool { return len(run[p]) != len(values) })
		switch {
		case resized && !single: // the size of a table is compared elsewhere
		case !resized && b.isTime(p):
			list = append(list, b.shifted(p, values, got)...)
		default:
			list = slices.Concat(list, b.unset(p, values), b.reused(p, values))
		}
	}
	slices.SortFunc(list, func(a, b Difference) int { return strings.Compare(a.String(), b.String()) })
	return list
}

// unset compares the number of new values at a place, if the serial runs agree on it. For example, they
// give two rows a random owner, but got only one.
func (b *Baseline) unset(p Place, got []string) []Difference {
	fresh := func(values []string) int {
		return len(slices.DeleteFunc(slices.Clone(values), func(text string) bool {
			return strings.EqualFold(text, null) || slices.Contains(b.initial[p], text)
		}))
	}
	want := fresh(b.varied[0][p])
	if fresh(got) == want || slices.ContainsFunc(b.varied, func(run map[Place][]string) bool { return fresh(run[p]) != want }) {
		return nil
	}
	return []Difference{{Place: p, Want: cmp.Or(strings.Join(b.varied[0][p], " "), missing), Got: cmp.Or(strings.Join(got, " "), missing)}}
}

// reused finds a text that each serial run has once, but got has several times. For example, both copies
// append to a hash chain and store the same previous hash. Numbers are often equal by chance.
func (b *Baseline) reused(p Place, got []string) (list []Difference) {
	uses := tally(got)
	for _, run := range b.varied {
		usual := tally(run[p])
		maps.DeleteFunc(uses, func(text string, n int) bool { return n == 1 || usual[text] != 1 })
	}
	for text, n := range uses {
		if _, err := strconv.ParseFloat(text, 64); err != nil {
			row := "rows with " + strings.TrimPrefix(p.Column+"="+text, "=")
			list = append(list, Difference{Place: Place{Table: p.Table, Row: row}, Want: "1", Got: strconv.Itoa(n), Count: true, counted: p.Column})
		}
	}
	return list
}

func tally(values []string) map[string]int {
	counts := map[string]int{}
	for _, text := range values {
		counts[text]++
	}
	return counts
}

// shortestCode is the length from which a value is not part of an answer by chance.
const shortestCode = 6

// Codes returns the random values, such as the code of a voucher, that are alone at their place. Times
// and keys with a TTL are not among them.
func (b *Baseline) Codes(s State) map[Place]string {
	codes := map[Place]string{}
	for p, values := range b.varyingValues(s) {
		lasting := s[p.Table] != nil && s[p.Table].TTL == 0
		if lasting && len(values) == 1 && len(values[0]) >= shortestCode && !b.isTime(p) {
			codes[p] = values[0]
		}
	}
	return codes
}
