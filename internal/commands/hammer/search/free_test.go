package search

import (
	"math/rand/v2"
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/history"
)

// Times are the times of a lock. Failover is the time after which it has replaced a server.
type Times struct{ TTL, Failover time.Duration }

// Free draws faults with any targets, moments and lengths. It takes their keys from the kinds of package faults, and
// knows no timeout but the longest. So it can check a search that picks from a menu.
type Free struct {
	Rand                      *rand.Rand
	Times                     Times
	Hosts, Servers, Sentinels []string
}

// Moment returns a time, or the first step of any host after a time. No step lies between a check and a write,
// because the proof of the fault would pause the holder there.
func (f Free) Moment() faults.Trigger {
	at := f.Time(2 * f.Times.TTL)
	step := oneOf(f, faults.Point{}, faults.Point{Do: history.Acquire}, faults.Point{Do: history.Read}, faults.Point{Do: history.Release, Before: true})
	if step.Do == "" || f.Rand.IntN(2) == 0 {
		return faults.At(at)
	}
	step.Host, step.Nth = faults.Holder, 1
	return faults.On(step).StartingAt(at)
}

// Time returns a time from 1 ms up to most.
func (f Free) Time(most time.Duration) time.Duration {
	return time.Duration(1+f.Rand.Int64N(most.Milliseconds())) * time.Millisecond
}

// Fault draws one fault of a kind. A fault of servers hits one of them.
func (f Free) Fault(kind faults.Kind) faults.Spec {
	s := faults.Spec{Kind: kind.Name, From: f.Moment(), Optional: true}
	length := locks.Duration(f.Time(oneOf(f, f.Times.TTL, f.Times.Failover, 2*(f.Times.TTL+f.Times.Failover))))
	s.Most = length + locks.Duration(faults.DefaultMost)
	if kind.Heals {
		s.For = length
	}
	nodes := f.Servers
	if kind.AnyServer() {
		nodes = slices.Concat(f.Servers, f.Sentinels)
	}
	switch {
	case kind.Link():
		s.Hosts, s.Nodes = f.some(f.Hosts), f.some(nodes)
	case kind.Nodes:
		s.Nodes = []string{oneOf(f, faults.Holder, oneOf(f, nodes...))}
	case !kind.NoHostsByDefault:
		s.Hosts = []string{oneOf(f, f.Hosts...)}
	}
	for _, key := range kind.Keys {
		switch key {
		case "direction":
			s.Direction = string(oneOf(f, cluster.Requests, cluster.Replies, cluster.Both))
		case "commands":
			if f.Rand.IntN(2) == 0 {
				s.Direction = string(cluster.Requests)
				s.Commands = f.some([]string{"SET", "GET", "EVAL", "EVALSHA", "WAIT"})
				s.Once = oneOf(f, false, true)
			}
		case "latency":
			s.Latency = locks.Duration(5*time.Millisecond + f.Time(oneOf(f, 100*time.Millisecond, 900*time.Millisecond)))
		case "by":
			s.By = locks.Duration(oneOf(f, -1, 1, time.Duration(2)) * (5*time.Millisecond + f.Time(f.Times.TTL)))
		case "rate":
			s.Rate = oneOf(f, 0.5, 1.1, 2, 10)
		case "down":
			s.Down = length
		}
	}
	return s
}

// some returns a subset that is not empty. Each size has the same chance.
func (f Free) some(names []string) []string {
	all := slices.Clone(names)
	f.Rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all[:1+f.Rand.IntN(len(all))]
}

func oneOf[T any](f Free, options ...T) T { return options[f.Rand.IntN(len(options))] }
