package state

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// isTime reports whether a varying place has times. A number counts only if it follows the clock.
func (b *Baseline) isTime(p Place) bool {
	if b.all(p, func(text string, _ End) bool { return !math.IsNaN(parseTime(text)) }) {
		return true
	}
	return b.all(p, func(text string, run End) bool { return !math.IsNaN(run.seconds(text)) }) &&
		!slices.ContainsFunc(b.offsets(p), func(o offset) bool { return o.spread > 0 })
}

// offset is the range of the distance between a stored time and the clock of its run, in seconds.
type offset struct {
	least, most float64
	spread      float64 // how far the runs are from agreeing on one distance
	text        string
}

// offsets returns the offset in the serial runs for each value at a place, in the order of time.
func (b *Baseline) offsets(p Place) (all []offset) {
	var common []offset // the part of the range that all runs share
	for i, run := range b.ends {
		for j, o := range run.offsets(b.varied[i][p]) {
			if j == len(all) {
				all, common = append(all, o), append(common, o)
			}
			all[j].least, all[j].most = min(all[j].least, o.least), max(all[j].most, o.most)
			common[j].least, common[j].most = max(common[j].least, o.least), min(common[j].most, o.most)
			all[j].spread = max(0, common[j].least-common[j].most)
		}
	}
	return all
}

// offsets returns the offset for each value of one run. A value that is no time counts as long ago.
func (e End) offsets(values []string) (list []offset) {
	const rounding = 1
	for _, text := range values {
		o := offset{least: -1e18, most: -1e18, text: text}
		if at := e.seconds(text); !math.IsNaN(at) {
			o.least, o.most = at-float64(e.Ended.Unix()+1)-rounding, at-float64(e.Began.Unix())+rounding
		}
		list = append(list, o)
	}
	slices.SortFunc(list, func(a, b offset) int { return cmp.Compare(a.least, b.least) })
	return list
}

// A random delay may agree with the clock by chance. So a time is certainly wrong only if it is off by
// more than sureShift + spreadFactor * spread.
const (
	sureShift    = 10 * 60 // seconds
	spreadFactor = 50
)

// shifted finds a time whose distance from the clock is not that of the serial runs. An example is a
// subscription that was extended once instead of twice.
func (b *Baseline) shifted(p Place, values []string, got End) []Difference {
	serial := b.offsets(p)
	for i, o := range got.offsets(values) {
		want := serial[i]
		gap := max(want.least-o.most, o.least-want.most)
		sure := gap > sureShift+spreadFactor*want.spread
		if o.text != want.text && (sure || gap > 0 && want.spread == 0) {
			return []Difference{{Place: p, Want: want.text, Got: o.text, Doubtful: !sure}}
		}
	}
	return nil
}

// seconds reads a time, or a Unix time within a year from the run. It returns NaN for other texts.
func (e End) seconds(text string) float64 {
	n, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return parseTime(text)
	}
	const year = 365 * 24 * 60 * 60
	for _, unit := range []float64{1, 1e3, 1e6, 1e9} {
		if math.Abs(n/unit-float64(e.Ended.Unix())) < year {
			return n / unit
		}
	}
	return math.NaN()
}

// parseTime reads a time of SQL, JSON or HTTP as Unix seconds. It returns NaN for other texts.
func parseTime(text string) float64 {
	const iso = "2006-01-02T15:04:05"
	for _, layout := range []string{iso, iso + "Z07", iso + "Z07:00", iso + "Z0700", iso + " -0700 MST", iso + " MST", time.RFC1123} {
		for _, form := range []string{text, strings.Replace(text, " ", "T", 1)} {
			if t, err := time.Parse(layout, form); err == nil {
				return float64(t.Unix())
			}
		}
	}
	return math.NaN()
}
