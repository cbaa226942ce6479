package runner

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/scenario"
)

// smallest reduces the schedule until no step makes it smaller.
func (k *Shrinker) smallest() {
	for {
		size := weigh(k.best)
		k.fewerFaults()
		k.fewerOrders()
		k.fewerTargets()
		k.fewerHosts()
		k.shorter()
		if weigh(k.best) == size { // do this last, because it takes many runs
			k.finer()
		}
		if weigh(k.best) == size || k.mustStop() {
			return
		}
	}
}

// weigh returns the sizes that shrinking reduces.
func weigh(s *scenario.Scenario) [6]int64 {
	w := [6]int64{int64(len(s.Faults)), int64(len(s.Order)), 0, int64(s.Hosts), int64(s.Workload.For), int64(s.Workload.Rounds)}
	for _, f := range s.Faults {
		w[2] += int64(len(f.Hosts) + len(f.Nodes))
		w[4] += int64(f.For + f.Latency + f.Jitter)
	}
	return w
}

func (k *Shrinker) withFaults(faults []faults.Spec) scenario.Scenario {
	s := *k.best
	s.Faults = faults
	return s
}

// maxAlone is the maximum number of faults that oneFault tries.
const maxAlone = 8

// oneFault tries schedules with a single fault, beginning with the last fault that started before
// the finding. If one fault is enough, this takes far fewer runs than removing the other faults
// step by step. The search also gets stuck less often at a schedule that no single step can reduce.
func (k *Shrinker) oneFault() {
	near := slices.DeleteFunc(slices.Clone(k.best.Faults), func(f faults.Spec) bool {
		return !hasTime(f.From) || f.From.At > k.foundAt
	})
	slices.SortStableFunc(near, func(a, b faults.Spec) int { return cmp.Compare(b.From.At, a.From.At) })
	for _, f := range near[:min(len(near), maxAlone)] {
		if len(k.best.Faults) > 2 && k.tryKeep(k.withFaults([]faults.Spec{f})) {
			return
		}
	}
}

// hasTime reports whether a trigger is a time, or waits for a holder from a time on.
func hasTime(t faults.Trigger) bool { return t.Timed || t.Point.Host == faults.Holder }

// withoutTimeLimit lets the hosts end after the faults, which also makes each later try short.
func (k *Shrinker) withoutTimeLimit() {
	if s := *k.best; s.Workload.For > 0 {
		s.Workload.For = 0
		k.tryKeep(s)
	}
}

// smallerCrowd makes each later try cheap. It gives the faults of a crowd to a few hosts, because to remove the last host
// would remove its faults, too.
func (k *Shrinker) smallerCrowd() {
	for few := 5; 2*few <= k.best.Hosts; few *= 2 {
		s, names := k.withFaults(slices.Clone(k.best.Faults)), k.best.HostNames()
		s.Hosts = few
		for i, f := range s.Faults {
			s.Faults[i].Hosts = nil
			for _, host := range f.Hosts {
				if n := slices.Index(names, host); n >= 0 {
					host = names[n%few]
				}
				if !slices.Contains(s.Faults[i].Hosts, host) {
					s.Faults[i].Hosts = append(s.Faults[i].Hosts, host)
				}
			}
		}
		k.tryKeep(s)
	}
}

// fewerFaults is delta debugging over the faults: it removes halves, then quarters, down to single
// faults. See Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002).
func (k *Shrinker) fewerFaults() {
	for size := (len(k.best.Faults) + 1) / 2; size >= 1; {
		removed := false
		for at := 0; at < len(k.best.Faults); {
			end := min(at+size, len(k.best.Faults))
			rest := slices.Concat(k.best.Faults[:at], k.best.Faults[end:])
			if k.tryKeep(k.withFaults(rest)) {
				removed = true
			} else {
				at = end
			}
		}
		if size == 1 && !removed {
			return
		}
		size = max(1, size/2)
	}
}

// change tries a change of one fault.
func (k *Shrinker) change(i int, f func(*faults.Spec)) bool {
	list := slices.Clone(k.best.Faults)
	spec := list[i]
	spec.Hosts, spec.Nodes = slices.Clone(spec.Hosts), slices.Clone(spec.Nodes)
	f(&spec)
	list[i] = spec
	return k.tryKeep(k.withFaults(list))
}

// fewerOrders removes orders: first all at once, then one by one.
func (k *Shrinker) fewerOrders() {
	s := *k.best
	if s.Order = nil; len(k.best.Order) > 1 && k.tryKeep(s) {
		return
	}
	for i := len(k.best.Order) - 1; i >= 0; i-- {
		s := *k.best
		s.Order = slices.Delete(slices.Clone(s.Order), i, i+1)
		k.tryKeep(s)
	}
}

// fewerTargets removes hosts and nodes from each fault.
func (k *Shrinker) fewerTargets() {
	for i := range k.best.Faults {
		for j := len(k.best.Faults[i].Hosts) - 1; j >= 0 && len(k.best.Faults[i].Hosts) > 1; j-- {
			k.change(i, func(f *faults.Spec) { f.Hosts = slices.Delete(f.Hosts, j, j+1) })
		}
		for j := len(k.best.Faults[i].Nodes) - 1; j >= 0 && len(k.best.Faults[i].Nodes) > 1; j-- {
			k.change(i, func(f *faults.Spec) { f.Nodes = slices.Delete(f.Nodes, j, j+1) })
		}
	}
}

// fewerHosts removes the last host while more than two are left. It then halves the number of
// rounds.
func (k *Shrinker) fewerHosts() {
	for k.best.Hosts > 2 && k.tryKeep(withoutLastHost(*k.best, scenario.HostName(k.best.Hosts-1))) {
	}
	for k.best.Workload.Rounds > 1 {
		s := *k.best
		s.Workload.Rounds /= 2
		if !k.tryKeep(s) {
			break
		}
	}
}

// withoutLastHost removes the last host, and all faults and orders that need it. A scenario cannot
// wait for a host that does not exist.
func withoutLastHost(s scenario.Scenario, host string) scenario.Scenario {
	waits := func(t faults.Trigger) bool { return !t.IsZero() && !t.Timed && t.Point.Host == host }
	all := s.Faults
	s.Hosts--
	s.Faults = nil
	for _, f := range all {
		had := len(f.Hosts) > 0
		f.Hosts = slices.DeleteFunc(slices.Clone(f.Hosts), func(h string) bool { return h == host })
		if !(had && len(f.Hosts) == 0 || waits(f.From) || waits(f.Until)) {
			s.Faults = append(s.Faults, f)
		}
	}
	s.Order = slices.DeleteFunc(slices.Clone(s.Order), func(o faults.Order) bool {
		return o.Step.Host == host || waits(o.After)
	})
	return s
}

// shorter halves durations and delays, and moves all faults to an earlier start.
func (k *Shrinker) shorter() {
	for i := range k.best.Faults {
		for k.best.Faults[i].For.D() > 2*time.Millisecond &&
			k.change(i, func(f *faults.Spec) { f.For = half(f.For) }) {
		}
		for k.best.Faults[i].Latency.D() > 2*time.Millisecond &&
			k.change(i, func(f *faults.Spec) { f.Latency, f.Jitter = half(f.Latency), half(f.Jitter) }) {
		}
	}
	k.earlier()
}

// finer shortens times that could not be halved: by a quarter, an eighth and a sixteenth.
func (k *Shrinker) finer() {
	for i := range k.best.Faults {
		for _, part := range []locks.Duration{4, 8, 16} {
			for k.best.Faults[i].For.D() > 2*time.Millisecond &&
				k.change(i, func(f *faults.Spec) { f.For = shortenedBy(f.For, part) }) {
			}
			for k.best.Faults[i].Latency.D() > 2*time.Millisecond &&
				k.change(i, func(f *faults.Spec) { f.Latency, f.Jitter = shortenedBy(f.Latency, part), shortenedBy(f.Jitter, part) }) {
			}
		}
	}
}

// shortenedBy returns d shortened by 1/parts.
func shortenedBy(d, parts locks.Duration) locks.Duration {
	return d - locks.Duration((d / parts).D().Round(5*time.Microsecond))
}

func half(d locks.Duration) locks.Duration {
	return locks.Duration((d.D() / 2).Round(5 * time.Microsecond))
}

// earlier moves all timed starts by the same amount, which keeps their order.
func (k *Shrinker) earlier() {
	first := time.Duration(-1)
	for _, f := range k.best.Faults {
		if hasTime(f.From) && (first < 0 || f.From.At < first) {
			first = f.From.At
		}
	}
	for ; first > 10*time.Millisecond; first /= 2 {
		by := (first / 2).Truncate(time.Millisecond)
		list := slices.Clone(k.best.Faults)
		for i := range list {
			list[i].From = list[i].From.StartingAt(list[i].From.At - by)
		}
		k.tryKeep(k.withFaults(list))
	}
}

// rounder rounds times to milliseconds. The digits after the milliseconds come from random numbers
// and from halving. They only make the times hard to read. rounder tries to round all faults at
// once. If that fails, it rounds them one by one.
func (k *Shrinker) rounder() {
	list := slices.Clone(k.best.Faults)
	for i := range list {
		roundStart(&list[i])
		roundLengths(&list[i])
	}
	if k.rounded(list) {
		return
	}
	for i := range k.best.Faults {
		for _, round := range []func(*faults.Spec){roundStart, roundLengths} {
			list := slices.Clone(k.best.Faults)
			round(&list[i])
			k.rounded(list)
		}
	}
}

// rounded tries rounded faults. Rounding must not bring two faults to the same instant, because the
// simulation has no order within an instant.
func (k *Shrinker) rounded(list []faults.Spec) bool {
	return (apart(list) || !apart(k.best.Faults)) && k.tryKeep(k.withFaults(list))
}

func roundStart(f *faults.Spec) { f.From = f.From.StartingAt(toMilliseconds(f.From.At)) }

func roundLengths(f *faults.Spec) {
	for _, d := range []*locks.Duration{&f.For, &f.Latency, &f.Jitter, &f.By, &f.Down, &f.Most} {
		*d = locks.Duration(toMilliseconds(d.D()))
	}
}

// toMilliseconds rounds a time to milliseconds, unless the result would be 0.
func toMilliseconds(d time.Duration) time.Duration {
	if r := d.Round(time.Millisecond); r != 0 {
		return r
	}
	return d
}

// apart reports whether no two timed faults start or end at the same instant.
func apart(list []faults.Spec) bool {
	taken := map[time.Duration]bool{}
	for _, f := range list {
		if !f.From.Timed {
			continue
		}
		at := []time.Duration{f.From.At}
		if long := f.For.D() + f.Down.D(); long > 0 {
			at = append(at, f.From.At+long)
		}
		for _, t := range at {
			if taken[t] {
				return false
			}
			taken[t] = true
		}
	}
	return true
}

// plainSeed switches to the default seed if that also reproduces the finding.
func (k *Shrinker) plainSeed() {
	if k.found.Scenario != nil && k.seed != experiment.DefaultSeed && k.reproducesWith(k.best, experiment.DefaultSeed) {
		k.accept(k.best)
	}
}
