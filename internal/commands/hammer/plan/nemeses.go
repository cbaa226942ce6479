package plan

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/timers"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/protocol/toxic"
	"lockchaos/internal/text/lists"
)

// Nemesis draws the targets, moments and lengths of some faults of the catalogue.
type Nemesis struct {
	// Of lists the catalogue entries that this nemesis injects, including their variants. The first names the nemesis.
	Of []*catalogue.Fault
	// Each of these writes one fault. It is nil if the nemesis does not hit such machines.
	ofWorker, ofServer func(*draft) []spec
	noun               string // if it is not that of its first fault
	// isRare is set for a fault whose values are drawn in the same way as those of any other.
	isRare bool
}

// Noun names the nemesis in a sentence.
func (n *Nemesis) Noun() string { return cmp.Or(n.noun, n.Of[0].Noun) }

// Toxic exists only on real servers of this machine.
var Toxic = &Nemesis{Of: []*catalogue.Fault{catalogue.Delay}, noun: "network fault that Toxiproxy injects", ofWorker: (*draft).toxic, ofServer: (*draft).toxic}

// varied has the faults that vary in more ways than their target, moment and length.
var varied = []*Nemesis{
	{Of: []*catalogue.Fault{catalogue.Partition, catalogue.CutOff}, ofWorker: (*draft).partition, ofServer: (*draft).isolate},
	{Of: []*catalogue.Fault{catalogue.LateWrite}, ofWorker: (*draft).lateMessages, ofServer: (*draft).lateMessages},
	{Of: []*catalogue.Fault{catalogue.LateCommand}, ofWorker: (*draft).lateCommand},
	{Of: []*catalogue.Fault{catalogue.Delay}, ofWorker: (*draft).slowLinks, ofServer: (*draft).slowLinks},
	{Of: []*catalogue.Fault{catalogue.Reset}, ofWorker: (*draft).reset, ofServer: (*draft).reset},
	Toxic,
	{Of: []*catalogue.Fault{catalogue.Pause, catalogue.EarlyPause}, ofWorker: (*draft).pauseWorker},
	{Of: []*catalogue.Fault{catalogue.HolderCrash}, ofWorker: (*draft).killWorker},
	{Of: []*catalogue.Fault{catalogue.WorkerClock}, ofWorker: func(d *draft) []spec { return d.skew(catalogue.WorkerClock) }},
	{Of: []*catalogue.Fault{catalogue.ServerPause}, ofServer: (*draft).hang},
	{Of: []*catalogue.Fault{catalogue.Crash, catalogue.LaggingCrash}, ofServer: (*draft).crash},
	{Of: []*catalogue.Fault{catalogue.Restart, catalogue.RestartWithDisk}, ofServer: (*draft).restart},
	{Of: []*catalogue.Fault{catalogue.PlannedFailover, catalogue.Dropped}, ofServer: (*draft).failover},
	{Of: []*catalogue.Fault{catalogue.ClockJump}, ofServer: (*draft).serverClock},
}

// Nemeses returns one for each fault of the catalogue. A variant comes by chance, when its fault meets another. The other
// failovers behind one address never end, so a round could not recover from them.
func Nemeses() []*Nemesis {
	all := slices.Clone(varied)
	for _, k := range catalogue.All() {
		if k.Of != nil || k.Moves || slices.ContainsFunc(varied, func(n *Nemesis) bool { return slices.Contains(n.Of, k) }) {
			continue
		}
		n, write := &Nemesis{Of: []*catalogue.Fault{k}, isRare: true}, func(d *draft) []spec { return d.any(k) }
		if k.HitsServer() {
			n.ofServer = write
		} else {
			n.ofWorker = write
		}
		all = append(all, n)
	}
	return all
}

// draft is one random fault of one machine while it is written. A machine that cannot have a fault gets a similar
// one, so that all machines fail equally often.
type draft struct {
	Machines
	on         catalogue.Setup
	times      Times
	machine    string
	isFirst    bool // of the machine
	at, length time.Duration
	end        time.Duration // of all faults
	rng        *rand.Rand
	// occupies is the time in which no other fault may stop the machine, or set its clock. Such a fault slows its links.
	occupies time.Duration
}

func (d *draft) itself() []string { return []string{d.machine} }
func (d *draft) isWorker() bool   { return slices.Contains(d.Workers, d.machine) }
func (d *draft) isStore() bool    { return slices.Contains(d.Stores, d.machine) }
func (d *draft) oneIn(n int) bool { return d.rng.IntN(n) == 0 }

// injection aims a fault at the machine of the draft.
func (d *draft) injection() catalogue.Injection {
	i := catalogue.Injection{On: d.on, Times: d.times.ofCatalogue(), Worker: d.Workers[0], Other: d.Workers[1], Servers: d.itself(), Length: d.length}
	if d.isWorker() {
		i.Worker, i.Servers = d.machine, nil
	}
	return i
}

// part returns the part of a fault that strikes.
func (d *draft) part(k *catalogue.Fault) spec { return k.Parts(d.injection())[0] }

func (d *draft) now(parts ...spec) []spec { return from(faults.At(d.at), parts) }

// any writes a fault of the catalogue as it is. Servers that cannot have it get none.
func (d *draft) any(k *catalogue.Fault) []spec {
	if !k.AppliesTo(d.on) {
		return nil
	}
	return d.now(k.Parts(d.injection())...)
}

// startTime is enough for a process to start again.
const startTime = 500 * time.Millisecond

func (d *draft) occupy(length time.Duration) { d.occupies = length + startTime }

// someOf returns all names in half of the cases, and otherwise at least one of them.
func (d *draft) someOf(names []string) []string {
	if d.oneIn(2) {
		return names
	}
	picked := d.rng.Perm(len(names))[:1+d.rng.IntN(len(names))]
	slices.Sort(picked)
	return lists.Map(picked, func(i int) string { return names[i] })
}

// onLinks adds some of the links of the machine. It draws last, so all else is the same for any number of servers.
func (d *draft) onLinks(s spec) spec {
	if d.isWorker() {
		s.Hosts, s.Nodes = d.itself(), d.someOf(d.Servers)
		return s
	}
	sources := d.Workers
	if d.on.HasPeers {
		sources = slices.DeleteFunc(slices.Concat(d.Workers, d.Servers), func(name string) bool { return name == d.machine })
	}
	s.Hosts, s.Nodes = d.someOf(sources), d.itself()
	return s
}

func (d *draft) direction() string {
	return string(oneOf(d.rng, cluster.Both, cluster.Requests, cluster.Replies))
}

func (d *draft) partition() []spec {
	direction := d.direction()
	s := d.part(catalogue.CutOff)
	s.Direction, s.Silent = direction, direction == string(cluster.Both)
	return d.now(d.onLinks(s))
}

// isolate may leave one worker on the side of the server.
func (d *draft) isolate() []spec {
	if d.oneIn(2) {
		return d.partition()
	}
	i := d.injection()
	i.Worker = oneOf(d.rng, d.Workers...)
	return d.now(catalogue.Partition.Parts(i)...)
}

func (d *draft) lateMessages() []spec {
	s := d.part(catalogue.LateWrite)
	s.Direction = string(oneOf(d.rng, cluster.Requests, cluster.Replies))
	if d.isWorker() && d.oneIn(3) {
		return d.now(s)
	}
	return d.now(d.onLinks(s))
}

// lateCommand delays one lock command, so that later ones overtake it. A late command does harm only if it arrives
// while its worker has the lock again. That is rare, so the fault repeats several times.
func (d *draft) lateCommand() (parts []spec) {
	const times, gap = 6, 100 * time.Millisecond
	s := d.part(catalogue.LateCommand)
	takes, changes := []string{"SET", "SETNX", "GETSET"}, []string{"EVAL", "EVALSHA", "FCALL", "DEL", "UNLINK", "EXPIRE", "PEXPIRE"}
	commands, once := oneOf(d.rng, takes, changes, changes, changes), !d.oneIn(4)
	if d.on.IsRedis {
		s.Commands, s.Once = commands, once
	}
	s = d.onLinks(s)
	for len(parts) < times && (parts == nil || d.at+d.length < d.end) {
		parts = append(parts, d.now(s)...)
		d.at += d.length + gap
	}
	return parts
}

// latency is short enough for the proof of the fault to end within its time.
func (d *draft) latency() time.Duration {
	return min(max(d.length/16, time.Millisecond), 200*time.Millisecond).Round(time.Millisecond)
}

func (d *draft) slowLinks() []spec {
	s := d.part(catalogue.Delay)
	s.Latency, s.Jitter = duration(d.latency()), duration(d.latency()/2)
	return d.now(d.onLinks(s))
}

func (d *draft) reset() []spec { return d.now(d.onLinks(d.part(catalogue.Reset))) }

func (d *draft) toxic() []spec {
	ms := d.latency().Milliseconds()
	s := oneOf(d.rng,
		spec{Type: toxic.Latency, Attributes: map[string]int64{"latency": ms, "jitter": ms / 2}},
		spec{Type: toxic.Bandwidth, Attributes: map[string]int64{"rate": 1}},
		spec{Type: toxic.Slicer, Attributes: map[string]int64{"average_size": 8, "size_variation": 4, "delay": 100}},
		spec{Type: toxic.Timeout, Attributes: map[string]int64{"timeout": ms}},
		spec{Type: toxic.LimitData, Attributes: map[string]int64{"bytes": d.rng.Int64N(400)}},
		spec{Type: toxic.ResetPeer, Attributes: map[string]int64{"timeout": ms}},
	)
	s.Kind, s.Stream, s.For = "toxic", oneOf(d.rng, toxic.Upstream, toxic.Downstream), duration(d.length)
	return d.now(d.onLinks(s))
}

// pauseWorker begins half of the pauses just before a write. The clock alone would almost never hit that instant.
func (d *draft) pauseWorker() []spec {
	s := d.part(catalogue.Pause)
	if d.oneIn(2) {
		s.AwaitWrite = duration(time.Second + d.times.Work)
	}
	d.occupy(s.AwaitWrite.D() + d.length)
	return d.now(s)
}

func (d *draft) killWorker() []spec {
	const life = 5 * time.Second // the start of an interpreter takes much processor time
	d.occupy(d.times.Work + d.times.Rest + life)
	return d.now(d.part(catalogue.HolderCrash))
}

// skew moves a wall clock forward or back, and corrects it at the end of the fault.
func (d *draft) skew(k *catalogue.Fault) []spec {
	s := d.part(k)
	s.By = duration(oneOf[time.Duration](d.rng, 1, -1) * logUniform(d.rng, d.times.TTL/4, 4*d.times.TTL))
	back := s
	back.By, back.From = -s.By, faults.At(d.at+d.length)
	d.occupy(d.length)
	return append(d.now(s), back)
}

func (d *draft) serverClock() []spec {
	if d.on.HasSentinel && !d.isStore() {
		d.length = max(d.length, timers.TiltPause+startTime) // without libfaketime, the jump is a pause
	} else if !d.isStore() || !d.on.IsRedis {
		return d.hang()
	}
	return d.skew(catalogue.ClockJump)
}

// hang, crash and restart leave the servers behind one address alone. A managed service would answer with a failover.
func (d *draft) hang() []spec {
	if d.on.OneAddress {
		return d.lateMessages()
	}
	d.occupy(d.length)
	i := d.injection()
	i.Servers = d.withSentinel()
	return d.now(catalogue.ServerPause.Parts(i)...)
}

func (d *draft) crash() []spec {
	if d.on.OneAddress {
		return d.partition()
	}
	d.length = max(d.length, d.on.Down)
	d.occupy(d.length)
	i := d.injection()
	i.Refuses = d.oneIn(2)
	if !i.Refuses {
		i.Servers = d.withSentinel()
	}
	return d.now(catalogue.Crash.Parts(i)...)
}

// withSentinel returns the server, and the Sentinel that runs beside it.
func (d *draft) withSentinel() []string {
	if sentinel := "s" + d.machine[1:]; d.isStore() && slices.Contains(d.Servers, sentinel) {
		return []string{d.machine, sentinel}
	}
	return d.itself()
}

func (d *draft) restart() []spec {
	if d.on.OneAddress {
		return d.reset()
	}
	d.occupy(d.on.Down)
	if d.oneIn(2) && d.on.IsRedis && d.isStore() {
		return d.now(d.part(catalogue.Restart))
	}
	return d.now(d.part(catalogue.RestartWithDisk))
}

// failover comes once in a round, as the first fault of the first server. An operator waits for one before the next.
func (d *draft) failover() []spec {
	switch isDue := d.isFirst && d.machine == d.Servers[0]; {
	case isDue && d.on.OneAddress:
		d.on.Gap = d.length
		return d.now(d.part(catalogue.Dropped))
	case isDue && d.on.HasOperator:
		return d.now(d.part(catalogue.PlannedFailover))
	}
	return d.restart()
}
