package plan

import (
	"cmp"
	"hash/fnv"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/text/lists"
)

// This file draws the random faults of a round. nemeses.go writes each of them as faults of a scenario.

// Random stands for all random faults. It is no row of the table, so Kinds leaves it out.
var Random = &catalogue.Fault{Name: "random", Title: "random faults", Noun: "random fault"}

// Config is what one round of random faults has in common for all locks.
type Config struct {
	// OfWorkers and OfServers are the nemeses that occur.
	OfWorkers, OfServers []*Nemesis
	// Rare is a further one, or nil. It hits one machine once.
	Rare *Nemesis
	// Scale is the mean length of a fault. Every is the mean time between two faults of one machine.
	Scale, Every time.Duration
	// Length is the time in which all faults begin and end.
	Length time.Duration

	times Times
	seed  uint64
}

// RandomRound returns the length of a round that has room for several long faults.
func (t Times) RandomRound() time.Duration {
	return max(15*time.Second, 4*t.TTL, 2*t.Failover, 10*(t.Work+t.Rest)).Round(time.Second)
}

// Swarm is swarm testing: each round of a series gets only a few of the nemeses.
type Swarm struct {
	Seed int64
	// Series tells apart several series of one seed.
	Series  string
	Nemeses []*Nemesis
	Times   Times
	// Length is as in Config. Every is 0 for a time that suits the scale of each round.
	Length, Every time.Duration
	Workers       int
}

// LeastEvery returns the shortest Every with which the faults of a round still fit into a scenario file.
func (x Swarm) LeastEvery() time.Duration {
	const mostFaults, usualServers, step = 180, 6, 100 * time.Millisecond
	return (x.Length*time.Duration(x.Workers+usualServers)/mostFaults + step).Truncate(step)
}

// rareEvery is the number of rounds for each rare fault. Most of them lose any lock, and would hide the other causes.
const rareEvery = 4

// Config returns that of a round, counted from 0. Each nemesis and each range of lengths gets its turn within a few rounds.
func (x Swarm) Config(round int) Config {
	const usualEvery = 3 * time.Second
	m := Config{Length: x.Length, times: x.Times, seed: stream(uint64(x.Seed), x.Series, round).Uint64()}
	m.OfWorkers = x.some(round, "workers", func(s *Nemesis) bool { return !s.isRare && s.ofWorker != nil })
	m.OfServers = x.some(round, "servers", func(s *Nemesis) bool { return !s.isRare && s.ofServer != nil })
	if rare := lists.Where(x.Nemeses, func(s *Nemesis) bool { return s.isRare }); len(rare) > 0 && round%rareEvery == rareEvery-1 {
		m.Rare = rare[x.dealt(round/rareEvery, "rare", len(rare))]
	}
	t := x.Times
	ranges := [][2]time.Duration{{2 * time.Millisecond, t.TTL / 20}, {t.TTL / 20, t.TTL / 4}, {t.TTL / 4, t.TTL}, {t.TTL, max(3*t.TTL, t.Failover)}}
	lengths := ranges[x.dealt(round, "scale", len(ranges))]
	m.Scale = logUniform(stream(m.seed, "scale", 0), lengths[0], lengths[1])
	m.Every = cmp.Or(x.Every, min(max(usualEvery, x.LeastEvery(), 3*m.Scale), x.Length))
	return m
}

// some returns the nemesis whose turn it is, and up to two others.
func (x Swarm) some(round int, of string, fits func(*Nemesis) bool) []*Nemesis {
	all := lists.Where(x.Nemeses, fits)
	if len(all) == 0 {
		return nil
	}
	chosen := []*Nemesis{all[x.dealt(round, of, len(all))]}
	rng := stream(uint64(x.Seed), x.Series+" more "+of, round)
	for range rng.IntN(3) {
		chosen = append(chosen, oneOf(rng, all...))
	}
	return chosen
}

// dealt returns the card of a round from a deck of n, which is shuffled whenever it is empty.
func (x Swarm) dealt(round int, deck string, n int) int {
	return stream(uint64(x.Seed), x.Series+" "+deck, round/n).Perm(n)[round%n]
}

// Machines names the machines of one lock.
type Machines struct {
	Workers []string
	// Servers has all servers. Stores has those of them that keep the lock.
	Servers, Stores []string
}

// Specs returns the faults of all machines, in the order of their times. The parts of one fault have the same Try. Each
// machine has a stream of its own, so its faults do not depend on the other machines.
func (m Config) Specs(all Machines, on catalogue.Setup) (specs []faults.Spec) {
	var drawn [][]spec
	for _, name := range slices.Concat(all.Workers, all.Servers) {
		drawn = append(drawn, m.faultsOf(name, all, on)...)
	}
	if parts := m.rareFault(all, on); parts != nil {
		drawn = append(drawn, parts)
	}
	slices.SortStableFunc(drawn, func(a, b []spec) int { return cmp.Compare(a[0].From.At, b[0].From.At) })
	for i, parts := range drawn {
		specs = append(specs, completed(parts, i+1)...)
	}
	return specs
}

// rareFault hits the first server, which has each lock, or any worker.
func (m Config) rareFault(all Machines, on catalogue.Setup) []spec {
	if m.Rare == nil {
		return nil
	}
	rng := stream(m.seed, "rare", 0)
	d := &draft{Machines: all, on: on, times: m.times, machine: all.Servers[0], end: m.Length, rng: rng}
	d.at = time.Duration(rng.Int64N(int64(m.Length))).Truncate(grain)
	d.length = min(exponential(rng, max(m.Scale, m.times.TTL)), m.Length-d.at)
	if m.Rare.ofWorker == nil {
		return m.Rare.ofServer(d)
	}
	d.machine = oneOf(rng, all.Workers...)
	return m.Rare.ofWorker(d)
}

// completed sets each key that has a default, so that a run needs no scenario file.
func completed(parts []spec, try int) []spec {
	for i := range parts {
		s := &parts[i]
		s.Row, s.Try = Random.Name, try
		s.Optional = true // it may meet no message, or another fault may hide it
		s.Direction = cmp.Or(s.Direction, string(cluster.Both))
		s.Most = max(s.For, s.Down) + duration(faults.DefaultMost)
	}
	return parts
}

func (m Config) faultsOf(machine string, all Machines, on catalogue.Setup) (drawn [][]spec) {
	isWorker := slices.Contains(all.Workers, machine)
	nemeses := m.OfServers
	if isWorker {
		nemeses = m.OfWorkers
	}
	rng := stream(m.seed, machine, 0)
	var free time.Duration
	for at := exponential(rng, m.Every); at < m.Length && nemeses != nil; at += exponential(rng, m.Every) {
		nemesis := oneOf(rng, nemeses...)
		d := &draft{Machines: all, on: on, times: m.times, machine: machine, isFirst: drawn == nil, at: at, end: m.Length}
		d.length = min(exponential(rng, m.Scale), 4*m.Scale, m.Length-at)
		d.rng = stream(rng.Uint64(), "", 0)
		write := nemesis.ofServer
		if isWorker {
			write = nemesis.ofWorker
		}
		parts := write(d)
		switch {
		case d.occupies == 0:
		case at < free:
			parts = d.slowLinks()
		default:
			free = at + d.occupies
		}
		drawn = append(drawn, parts)
	}
	return drawn
}

// Sample returns example faults of this nemesis. The caller uses them to check that the servers can run it.
func (s *Nemesis) Sample(t Times, all Machines, on catalogue.Setup) (specs []faults.Spec) {
	for machine, write := range map[string]func(*draft) []spec{all.Workers[0]: s.ofWorker, all.Servers[0]: s.ofServer} {
		if write != nil {
			specs = append(specs, write(&draft{Machines: all, on: on, times: t, machine: machine, isFirst: true, length: t.TTL, rng: stream(0, "", 0)})...)
		}
	}
	return completed(specs, 1)
}

func stream(seed uint64, name string, number int) *rand.Rand {
	hash := fnv.New64a()
	hash.Write([]byte(name))
	return rand.New(rand.NewPCG(seed, hash.Sum64()+uint64(number)))
}

func oneOf[T any](rng *rand.Rand, all ...T) T { return all[rng.IntN(len(all))] }

// grain keeps two faults from the same instant, at which the simulation has no fixed order.
const grain = 5 * time.Microsecond

// exponential draws the time until an event that is equally likely at each moment.
func exponential(rng *rand.Rand, mean time.Duration) time.Duration {
	return max(time.Duration(rng.ExpFloat64()*float64(mean)), time.Millisecond).Round(grain)
}

// logUniform draws each order of magnitude equally often.
func logUniform(rng *rand.Rand, least, most time.Duration) time.Duration {
	return time.Duration(float64(least) * math.Pow(float64(most)/float64(least), rng.Float64())).Round(time.Millisecond)
}
