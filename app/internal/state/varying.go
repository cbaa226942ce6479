package state

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// varyingValues returns the values at each place that differs between the runs.
func (b *Baseline) varyingValues(s State) map[Place][]string {
	lists := map[Place][]string{}
	b.each(s, func(table string, _ *Table, r Row) {
		for name, text := range r.Values {
			if p := (Place{table, r.Key, name}); b.varying[p] && !b.ignored(p) {
				lists[p] = append(lists[p], text)
			}
		}
	})
	return lists
}

// compareVarying calls compare for each varying place, with its values in each run and in got.
func (b *Baseline) compareVarying(got State, compare func(p Place, runs [][]string, got []string) []Difference) (list []Difference) {
	for p, values := range b.varyingValues(got) {
		var runs [][]string
		for _, end := range b.varied {
			if len(end[p]) == len(values) { // the size of a table is compared elsewhere
				runs = append(runs, end[p])
			}
		}
		if len(runs) == len(b.varied) {
			list = append(list, compare(p, runs, values)...)
		}
	}
	slices.SortFunc(list, func(a, b Difference) int { return strings.Compare(a.String(), b.String()) })
	return list
}

// The serial runs give a range for each stored time. A time counts as shifted if it is far outside that range:
// by more than leastShift + spreadFactor * width. A random delay widens the range, so it does not count.
const (
	leastShift   = 10 * 60 // seconds
	spreadFactor = 50
)

// Shifted compares the timestamps in got with those of the serial runs, and returns the large differences.
// An example is a subscription that was extended once instead of twice.
func (b *Baseline) Shifted(got State) []Difference {
	return b.compareVarying(got, func(p Place, runs [][]string, got []string) []Difference {
		var all [][]moment
		for _, values := range append(runs, got) {
			sorted := moments(values)
			if sorted == nil {
				return nil
			}
			all = append(all, sorted)
		}
		for i, m := range all[len(runs)] {
			first, last := math.Inf(1), math.Inf(-1)
			for _, run := range all[:len(runs)] {
				first, last = min(first, run[i].seconds), max(last, run[i].seconds)
			}
			if max(first-m.seconds, m.seconds-last) > leastShift+spreadFactor*(last-first) {
				return []Difference{{Place: p, Want: all[0][i].text, Got: m.text}}
			}
		}
		return nil
	})
}

type moment struct {
	text    string
	seconds float64 // since 1970; 0 for NULL
}

// moments returns the values in the order of time, or nil unless each is a time or NULL.
func moments(values []string) (list []moment) {
	for _, text := range values {
		seconds, ok := parseTime(text)
		if !ok && !strings.EqualFold(text, null) {
			return nil
		}
		list = append(list, moment{text, seconds})
	}
	slices.SortFunc(list, func(a, b moment) int { return cmp.Compare(a.seconds, b.seconds) })
	return list
}

// parseTime reads a time of SQL or JSON, or a Unix time within a year from now.
func parseTime(text string) (seconds float64, ok bool) {
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		const year = 365 * 24 * 60 * 60
		for _, unit := range []float64{1, 1e3, 1e6, 1e9} {
			if math.Abs(n/unit-float64(time.Now().Unix())) < year {
				return n / unit, true
			}
		}
		return 0, false
	}
	for _, zone := range []string{"", "Z07", "Z07:00"} {
		if t, err := time.Parse("2006-01-02T15:04:05"+zone, strings.Replace(text, " ", "T", 1)); err == nil {
			return float64(t.Unix()), true
		}
	}
	return 0, false
}

// reused finds duplicates in a varying column: each serial run has the value once, but got has it
// several times. For example, both copies append to a hash chain and store the same previous hash.
func (b *Baseline) reused(got State) []Difference {
	return b.compareVarying(got, func(p Place, runs [][]string, got []string) (list []Difference) {
		uses := tally(got)
		for _, run := range runs {
			usual := tally(run)
			maps.DeleteFunc(uses, func(text string, n int) bool { return n == 1 || usual[text] != 1 })
		}
		for text, n := range uses {
			_, isTime := parseTime(text)
			if _, err := strconv.ParseFloat(text, 64); !isTime && (err != nil || !bookkeeping.MatchString(p.Column)) {
				row := "rows with " + strings.TrimPrefix(p.Column+"="+text, "=")
				list = append(list, Difference{Place{Table: p.Table, Row: row}, "1", strconv.Itoa(n), true, p.Column})
			}
		}
		return list
	})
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
		_, isTime := parseTime(values[0])
		if t := s[p.Table]; len(values) == 1 && len(values[0]) >= shortestCode && !isTime && t != nil && !t.Expires {
			codes[p] = values[0]
		}
	}
	return codes
}
