package search

import (
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/workloads/workload"
)

// lock is a column with the times of its scenarios.
type lock struct {
	*tally.Search
	common
	on       catalogue.Setup
	given    Settings // before the column has replaced some
	settings Settings
	variants []*lock // see proportions
}

// common is the same for all columns.
type common struct {
	world    string
	workload workload.Workload
}

// locks returns columns without their variants.
func (c common) locks(s Settings, texts ...string) (all []*lock, err error) {
	columns, err := deployment.Parse(texts, s.OfColumns())
	for _, parsed := range columns {
		l := &lock{Search: &tally.Search{Deployment: *parsed, Typed: parsed.Text, TTL: s.TTL, Moments: s.Seeds}, common: c, on: catalogue.SetupOf(parsed), given: s, settings: s}
		l.settings.DownAfter = max(l.Setup.DownAfter, cluster.DefaultDownAfter)
		if a := l.Setup.Address; a != nil {
			l.settings.DownAfter = max(l.settings.DownAfter, a.Gap)
		}
		if l.System.Service != "" && l.System.Nodes > 1 {
			l.settings.DownAfter = max(lostRequest, 2*l.Setup.DownAfter) // an election begins after up to two timeouts
		}
		all = append(all, l)
	}
	return all, err
}

// with returns the column with further settings.
func (l *lock) with(settings []string) (*lock, error) {
	all, err := l.locks(l.given, l.TextWith(settings...))
	if err != nil {
		return nil, err
	}
	other := all[0]
	other.Name = l.Name + "-changed"
	other.variants = other.proportions()
	return other, nil
}

// The proportions of production: a lease that is much longer than a failover, and one that is shorter.
const (
	longTTL             = 30 * time.Second
	shortTTL            = 2 * time.Second
	productionDownAfter = 5 * time.Second
)

// proportions returns a column with the user's times, and then with other ones.
func (l *lock) proportions() []*lock {
	all := []*lock{l}
	for _, ttl := range []time.Duration{longTTL, shortTTL} {
		s := l.given
		s.TTL = ttl
		hasFailover := l.System.Replicas > 0
		switch {
		case ttl == longTTL && l.System.Sentinels > 0 && !l.External():
			s.TTL = max(l.given.TTL, l.outlastingTTL())
		case ttl == longTTL && hasFailover && (l.Theirs != nil || l.Setup.DownAfter > productionDownAfter):
			s.TTL = max(ttl, l.outlastingTTL())
		case hasFailover && l.Theirs != nil && l.given.TTL < l.Setup.DownAfter: // the user's lease is short already
			continue
		case hasFailover && l.Theirs == nil:
			s.DownAfter = productionDownAfter
		}
		isNew := s != l.given && (hasFailover || ttl > l.given.TTL)
		other, err := l.locks(s, l.forOtherTimes())
		if isNew && err == nil && s.Check() == nil { // the work may be too long for a short lease
			other[0].Name = l.Name
			all = append(all, other[0])
		}
	}
	return all
}

// forOtherTimes returns the text of a column for another TTL. A user whose restart waits long enough would adjust it.
func (l *lock) forOtherTimes() string {
	if l.Setup.RestartDelay < l.SafeDelay() {
		return l.Text
	}
	return l.TextWith("restart_delay=" + deployment.AutoDelay)
}

// afterDownAfter returns the time from the end of the down-after until the new master gives the lock. With WAIT or
// min-replicas-to-write, that includes a full sync of a replica. A library may send WAIT by itself.
func (l *lock) afterDownAfter() time.Duration {
	if l.External() || l.Deployment.Lock.Wait > 0 || l.Setup.MinReplicas > 0 {
		return deployment.FailoverTime + l.Timers().SyncDelay
	}
	return deployment.FailoverTime
}

// outlastingTTL returns a lease under which a holder still works after a failover, and after a delayed restart.
func (l *lock) outlastingTTL() time.Duration {
	longest := max(l.Setup.DownAfter+l.afterDownAfter(), l.Setup.RestartDelay)
	return (longest*4/3 + time.Second - 1).Truncate(time.Second)
}
