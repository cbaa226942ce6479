package odds

import (
	"fmt"
	"math"
	"strings"
	"time"

	"lockchaos/internal/engine/distribution"
	"lockchaos/internal/report/stats"
	"lockchaos/internal/text/numeral"
)

// This file has what the input shows about long times, and the lease that follows from it. odds and hammer share
// both, with their words.

// Subject says what lasts a time.
type Subject string

const (
	Jobs   Subject = "jobs"
	Pauses Subject = "pauses"
)

// FewInAYear is the number of expired leases in a year that needs no advice.
const FewInAYear = 0.1

// Outlasting says how many jobs or pauses are longer than a lease. Nothing in it is extrapolated.
type Outlasting struct {
	Of    Subject `json:"of"`
	Share float64 `json:"share"`
	// PercentilesEnd is the last percentile in seconds, if the lease is longer. Share is then an upper bound.
	PercentilesEnd float64 `json:"percentiles_end,omitempty"`

	// The other fields describe a file. In a histogram, up to MaybeOver of the Count values are longer than the lease.
	Count     int `json:"count,omitempty"`
	Over      int `json:"over,omitempty"`
	MaybeOver int `json:"maybe_over,omitempty"`
	// High is the 95 % bound of Share. IsTooWeak is set if it allows more than FewInAYear, although the file has none.
	High      float64 `json:"high,omitempty"`
	IsTooWeak bool    `json:"too_weak,omitempty"`
	// Piled is the number of values that pile up at the longest one, which is PiledAt seconds.
	Piled   int     `json:"piled,omitempty"`
	PiledAt float64 `json:"piled_at,omitempty"`
}

// OutlastingOf compares a law with a lease in seconds. The rate of its times is per second, or 0 if it is unknown.
func OutlastingOf(of Subject, law distribution.Law, ttl, rate float64) Outlasting {
	o := Outlasting{Of: of}
	switch s := law.Sample; {
	case s != nil:
		o.Over, o.MaybeOver = s.Over(ttl)
		o.Count, o.Share, o.High = s.N, float64(o.Over)/float64(s.N), stats.NewRate(o.MaybeOver, s.N).High
		o.IsTooWeak = o.Over == 0 && (rate == 0 || o.High*rate*yearly*day > FewInAYear)
		if s.Capped() > 0 {
			o.Piled, o.PiledAt = s.Capped(), s.Longest(0)
		}
	case law.Edge != nil && law.Edge.Time < ttl:
		o.Share, o.PercentilesEnd = law.Edge.Share, law.Edge.Time
	case law.Above(Rarest) > ttl:
		o.Share = bisect(Rarest, 1, 1e-6, func(share float64) bool { return law.Above(share) <= ttl })
	}
	return o
}

// Outlasting compares each file and each list of percentiles with a lease. A watchdog makes the jobs irrelevant.
func (s *Study) Outlasting(ttl float64, watchdog bool) (all []Outlasting) {
	for _, c := range s.sources(watchdog) {
		if c.Sample != nil || c.Edge != nil {
			all = append(all, OutlastingOf(c.of, c.Law, ttl, c.perJob*s.model.Rate))
		}
	}
	return all
}

// Words has the share, and the limit of what the input can show.
func (o Outlasting) Words() string {
	switch {
	case o.Count > 0:
		return o.counted() + o.bound() + o.pile()
	case o.PercentilesEnd > 0:
		return fmt.Sprintf("Fewer than %s %% of your %s outlast the lease. Your percentiles end at %s, so they cannot show how rare such %[2]s are.",
			number(100*o.Share), o.Of, timeText(o.PercentilesEnd))
	case o.Share == 0:
		return fmt.Sprintf("With the lengths that you gave, none of your %s outlasts the lease.", o.Of)
	case o.Share == 1:
		return fmt.Sprintf("All of your %s outlast the lease.", o.Of)
	}
	return fmt.Sprintf("About %s %% of your %s outlast the lease.", number(numeral.Round(100*o.Share, 2, math.Round)), o.Of)
}

func (o Outlasting) counted() string {
	some, verb := numeral.Commas(o.Over), "outlast"
	switch {
	case o.MaybeOver > o.Over:
		some = "Between " + some + " and " + numeral.Commas(o.MaybeOver)
	case o.Over == 0:
		some, verb = "None", "outlasts"
	case o.Over == 1:
		verb = "outlasts"
	}
	return fmt.Sprintf("%s of your %s %s %s the lease.", some, numeral.Commas(o.Count), o.Of, verb)
}

func (o Outlasting) bound() string {
	share, limit := "1 in "+number(numeral.Round(1/o.High, 2, math.Floor)), ""
	switch {
	case o.High > 0.99:
		return ""
	case o.High > 0.1:
		share = number(math.Ceil(100*o.High)) + " %"
	}
	if o.IsTooWeak && o.Of == Jobs {
		limit = ", which cannot show that overruns are rare at your job rate"
	} else if o.IsTooWeak {
		limit = ", which cannot show that such pauses are rare at your pause rate"
	}
	return " With 95 % confidence fewer than " + share + " do" + limit + "."
}

func (o Outlasting) pile() string {
	if o.Piled == 0 {
		return ""
	}
	return fmt.Sprintf(" The %s longest %s pile up at %s, as after a timeout. If they went on after it, your file hides their true length.",
		numeral.Commas(o.Piled), o.Of, timeText(o.PiledAt))
}

// Lease is the shortest lease that meets a target. Its JSON is a part of hammer's.
type Lease struct {
	// TTL is 0 if there is a Doubt, or if no lease up to a month meets the target.
	TTL time.Duration `json:"better_lease,omitempty"`
	// IsBeyondInput is set if the lease rests on an extrapolated tail.
	IsBeyondInput bool `json:"lease_extrapolated,omitempty"`
	// Doubt says why the times of DoubtOf cannot be extrapolated that far.
	Doubt   distribution.Doubt `json:"no_lease_because,omitempty"`
	DoubtOf Subject            `json:"no_lease_because_of,omitempty"`
	// Heavy is the lease for a heavier tail, or nil. Its search starts at TTL, so it is never shorter.
	Heavy *Lease `json:"heavier_tail,omitempty"`
}

// maxTTL is the longest lease that is tried, in seconds.
const maxTTL = 30 * day

// Lease returns the shortest lease, from a minimum, for which the upper end of the interval of double runs per second
// meets the target. It extrapolates measured times only if they alone cannot show that for any lease.
func (s *Study) Lease(from time.Duration, target float64, watchdog bool) Lease {
	l := s.shortest(from, target, watchdog, false)
	if l.TTL == 0 && s.extended() != nil {
		s = s.extended()
		l = s.shortest(from, target, watchdog, true)
	}
	if l.TTL > 0 && s.heavier() != nil {
		l.Heavy = new(s.heavier().shortest(l.TTL, target, watchdog, true))
	}
	return l
}

func (s *Study) shortest(from time.Duration, target float64, watchdog, isBeyondInput bool) Lease {
	meets := func(ttl float64) bool {
		o := s.Odds(ttl, watchdog)
		return o.Double.High*o.Throughput <= target
	}
	var l Lease
	switch {
	case meets(from.Seconds()):
		l.TTL = from
	case meets(maxTTL):
		l.TTL = time.Duration(bisect(from.Seconds(), maxTTL, 0.02, meets) * float64(time.Second))
	}
	l.IsBeyondInput = isBeyondInput || s.Odds(max(from, l.TTL).Seconds(), watchdog).IsExtrapolated
	for _, c := range s.sources(watchdog) {
		if doubt := c.DoubtAt(target/s.model.Rate/c.perJob, l.TTL.Seconds()); doubt != "" && l.IsBeyondInput {
			return Lease{IsBeyondInput: true, Doubt: doubt, DoubtOf: c.of}
		}
	}
	return l
}

// bisect returns the least number between low and high that is enough, up to a relative error.
func bisect(low, high, tolerance float64, isEnough func(float64) bool) float64 {
	for high > (1+tolerance)*low {
		if middle := math.Sqrt(low * high); isEnough(middle) {
			high = middle
		} else {
			low = middle
		}
	}
	return high
}

var doubts = map[distribution.Doubt]string{
	distribution.Censored: "your file may hide the true length of the longest %s",
	distribution.TooFew:   fmt.Sprint("an extrapolation needs at least ", distribution.MinForTail, " measured %s"),
	distribution.NoFit:    "your longest %s are far longer than the others predict, as with a heavy tail or a second peak",
	distribution.Noisy:    "another sample of the same %s could change the extrapolation tenfold",
}

// Caveat labels an extrapolated lease, or says why there is none. It is "" if the input determines the lease.
func (l Lease) Caveat(format func(time.Duration) string) string {
	if why, ok := doubts[l.Doubt]; ok {
		return "We cannot advise a length for the lease, because " + fmt.Sprintf(why, l.DoubtOf) + "."
	}
	var words []string
	if l.TTL > 0 && (l.IsBeyondInput || l.Heavy != nil && l.Heavy.TTL != l.TTL) {
		words = append(words, "This lease is extrapolated beyond your input, with a lognormal tail.")
	}
	switch {
	case l.Heavy == nil:
	case l.Heavy.TTL == 0:
		words = append(words, "A heavier tail needs a longer lease, but your input cannot show how long.")
	case l.Heavy.TTL > l.TTL:
		words = append(words, "With a heavier tail, the extrapolated lease is "+format(l.Heavy.TTL)+".")
	}
	return strings.Join(words, " ")
}
