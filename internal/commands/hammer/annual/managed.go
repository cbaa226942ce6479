package annual

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/commands/odds"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/input"
)

// This file estimates a managed Redis: a primary and a replica in two zones, behind one address. Only the faults of the
// primary cost anything, and most of them become a failover.

// Managed has the times that the vendor decides.
type Managed struct {
	// Failover is the time of an unplanned failover, and Maintenance that of a planned one.
	Failover    time.Duration `json:"failover"`
	Maintenance time.Duration `json:"maintenance"`
	// Lag is that of the replication.
	Lag time.Duration `json:"lag"`
}

// UsualManaged has the times that Google publishes for Memorystore. The lag is our guess.
var UsualManaged = Managed{Failover: 30 * time.Second, Maintenance: 15 * time.Second, Lag: 100 * time.Millisecond}

const failoverName, maintenanceName, lagName = "failover", "maintenance", "lag"

// With reads the assumptions failover, maintenance and lag. It returns all other texts.
func (m Managed) With(texts []string) (changed Managed, others []string, err error) {
	const least, most = time.Millisecond, 5 * time.Minute
	unread := map[string]*time.Duration{failoverName: &m.Failover, maintenanceName: &m.Maintenance, lagName: &m.Lag}
	for _, text := range texts {
		name, value, _ := strings.Cut(text, "=")
		name = strings.TrimSpace(name)
		into, isOurs := unread[name]
		if !isOurs {
			others = append(others, text)
			continue
		}
		if into == nil {
			return m, nil, input.BadValue("assume", "%q: %s is given twice", text, name)
		}
		if *into, err = duration.Parse(strings.TrimSpace(value)); err != nil || *into < least || *into > most {
			return m, nil, input.BadValue("assume", "%q: expected a time from 1ms to 5m", text)
		}
		unread[name] = nil
	}
	return m, others, nil
}

// moved returns a failover after which the old connections behave in some way. Its length is the time until the address
// leads to the new primary.
func moved(how string) *Fault {
	return &Fault{Noun: "failover (" + how + ")", specs: func(s strike) []spec {
		gap := locks.Duration(s.length)
		return []spec{{Kind: "failover", How: how, From: faults.At(s.at), For: gap, Most: gap + locks.Duration(faults.DefaultMost)}}
	}}
}

var silentFailover, droppedFailover, demotedFailover = moved(deployment.Silent), moved("dropped"), moved(deployment.Demoted)

// becomes returns the runs of which the worst is the cost of a fault of the primary. A fault that ends before the
// vendor has replaced the primary is a hang.
func (m Managed) becomes(a Assumption) []try {
	switch kind := a.Kind(); {
	case kind == Upgrade:
		return []try{{fault: droppedFailover, length: m.Maintenance}, {fault: demotedFailover, length: m.Maintenance}}
	case kind == Crash:
		return []try{{fault: droppedFailover, length: m.Failover}}
	case kind == Death || kind == Zone || a.Length >= m.Failover:
		return []try{{fault: silentFailover, length: m.Failover}}
	}
	return []try{{fault: Hang, length: a.Length}}
}

// planManaged plans each different run once.
func (p *RealPlan) planManaged() {
	p.runsOf = map[string][]*RealRun{}
	for _, a := range p.assumed {
		for _, t := range p.lab.Managed.becomes(a) {
			i := slices.IndexFunc(p.Runs, func(r *RealRun) bool { return r.fault == t.fault && r.length == t.length })
			if i < 0 {
				t.worker, t.moment = scenario.HostName(0), p.lab.realMoment()
				i, p.Runs = len(p.Runs), append(p.Runs, &RealRun{outcome: &outcome{lab: p.lab, try: t}})
			}
			p.runsOf[a.Fault] = append(p.runsOf[a.Fault], p.Runs[i])
		}
	}
}

// managedCost is the mean of the primary and the replica. It holds for each length that becomes the same run.
func (p *RealPlan) managedCost(a Assumption) Cost {
	runs := p.runsOf[a.Fault]
	worst := slices.MaxFunc(runs, func(a, b *RealRun) int { return cmp.Compare(a.at(a.length), b.at(b.length)) })
	x := &role{Assumption: a, samples: []*sample{{p.lab, worst.length, []*outcome{worst.outcome}}}}
	seconds, margin := x.estimate(worst.length)
	flat := func(seconds float64) []Point { return []Point{{0, max(0, seconds) / float64(p.lab.Lock.Machines)}} }
	return Cost{
		Fault: a.Fault, Times: p.lab.Lock.Machines, Tries: len(runs), Curve: flat(seconds), Least: flat(seconds - margin), Most: flat(seconds + margin),
		IsEndless: slices.ContainsFunc(runs, func(r *RealRun) bool { return r.isEndless }),
	}
}

// ManagedTroubles returns the failovers after which a client stays away clearly longer than the address.
func (l *Lab) ManagedTroubles(col Column) (troubles []string) {
	for _, c := range col.Costs {
		trouble, needed := deployment.Silent, l.Managed.Failover
		switch c.Fault {
		case Upgrade.Name:
			trouble, needed = deployment.Demoted, l.Managed.Maintenance
		case Death.Name:
		default:
			if !c.IsEndless {
				continue
			}
		}
		if (c.IsEndless || l.isNeedless(float64(c.Times)*c.at(needed), needed)) && !slices.Contains(troubles, trouble) {
			troubles = append(troubles, trouble)
		}
	}
	return troubles
}

// ModelFailovers gives each cost of a managed Redis its violations, by the model of odds. A failover loses the locks that
// the replica lacks. A clock jump that can end a lease early counts like a restart, which loses them all.
func (y *Year) ModelFailovers(col *Column) error {
	m, err := y.model()
	if err != nil {
		return err
	}
	m.PauseRate = 0
	once := 1 / Length.Seconds()
	ofOne := func(f odds.Failures) *Estimate {
		const rough = 0.5 // only the error of the overruns would shrink with more samples
		m.Failures = f
		o := odds.NewStudy(m, y.TTL.Seconds(), rough, func(odds.Odds) {}).Odds(y.TTL.Seconds(), col.Renews)
		n := (o.Failover + o.Restart) * o.Throughput * Length.Seconds() / float64(col.Machines)
		return &Estimate{n, n, n}
	}
	if a := y.AssumptionOf(Jump.Name); a.Rate > 0 {
		jump := Cost{Fault: a.Fault, Times: col.Machines, Curve: []Point{{0, 0}}, TwoHolders: new(Estimate)}
		if a.Length+y.MostWork > y.TTL {
			jump.TwoHolders = ofOne(odds.Failures{Restarts: once})
		}
		col.Costs = append(col.Costs, jump)
	}
	for i, c := range col.Costs {
		if c.TwoHolders != nil {
			continue
		}
		col.Costs[i].TwoHolders = new(Estimate)
		if t := y.Managed.becomes(y.AssumptionOf(c.Fault))[0]; t.fault != Hang {
			col.Costs[i].TwoHolders = ofOne(odds.Failures{Failovers: once, Lag: y.Managed.Lag.Seconds(), Downtime: t.length.Seconds()})
		}
	}
	col.ViolationsFrom = ByModel
	return nil
}
