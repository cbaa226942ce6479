package plan

import (
	"math/rand/v2"
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/timers"
	"lockchaos/internal/protocol/toxic"
)

// Nemesis generates one type of random fault.
type Nemesis struct {
	Noun string
	// Each of these writes one fault. It is nil if the nemesis does not hit such machines.
	ofWorker, ofServer func(*draft) []spec
}

// These nemeses do not exist in each world.
var (
	WorkerClock = &Nemesis{Noun: "clock skew of workers", ofWorker: func(d *draft) []spec { return d.skew(spec{Hosts: d.itself()}) }}
	Toxic       = &Nemesis{Noun: "toxic of Toxiproxy", ofWorker: (*draft).toxic, ofServer: (*draft).toxic}
)

var nemeses = []*Nemesis{
	{Noun: "partition", ofWorker: (*draft).partition, ofServer: (*draft).isolate},
	{Noun: "late message", ofWorker: (*draft).lateMessages, ofServer: (*draft).lateMessages},
	{Noun: "late lock command", ofWorker: (*draft).lateCommand},
	{Noun: "slow network", ofWorker: (*draft).slowLinks, ofServer: (*draft).slowLinks},
	{Noun: "connection reset", ofWorker: (*draft).reset, ofServer: (*draft).reset},
	Toxic,
	{Noun: "paused worker", ofWorker: (*draft).pauseWorker},
	{Noun: "dead worker", ofWorker: (*draft).killWorker},
	WorkerClock,
	{Noun: "hung server", ofServer: (*draft).hang},
	{Noun: "dead server", ofServer: (*draft).crash},
	{Noun: "restart", ofServer: (*draft).restart},
	{Noun: "planned failover", ofServer: (*draft).failover},
	{Noun: "clock skew of servers", ofServer: (*draft).serverClock},
}

// Nemeses returns all nemeses.
func Nemeses() []*Nemesis { return slices.Clone(nemeses) }

// draft is one random fault of one machine while it is written. A machine that cannot have a fault gets a similar
// one, so that all machines fail equally often.
type draft struct {
	Machines
	on         Target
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

func (d *draft) now(s spec) []spec {
	s.From = faults.At(d.at)
	return []spec{s}
}

func (d *draft) lasting(s spec) []spec {
	s.For = duration(d.length)
	return d.now(s)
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
	var some []string
	for _, i := range picked {
		some = append(some, names[i])
	}
	return some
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
	return d.lasting(d.onLinks(spec{Kind: "partition", Direction: direction, Silent: direction == string(cluster.Both)}))
}

// isolate may leave one worker on the side of the server.
func (d *draft) isolate() []spec {
	if d.oneIn(2) {
		return d.partition()
	}
	return d.lasting(spec{Kind: "partition", How: "split", Silent: true, Hosts: []string{oneOf(d.rng, d.Workers...)}, Nodes: d.itself()})
}

func (d *draft) lateMessages() []spec {
	s := spec{Kind: "hold", Direction: string(oneOf(d.rng, cluster.Requests, cluster.Replies))}
	if d.isWorker() && d.oneIn(3) {
		s.Hosts, s.Nodes = d.itself(), []string{cluster.Resource}
		return d.lasting(s)
	}
	return d.lasting(d.onLinks(s))
}

// lateCommand delays one lock command, so that later ones overtake it. A late command does harm only if it arrives
// while its worker has the lock again. That is rare, so the fault repeats several times.
func (d *draft) lateCommand() (parts []spec) {
	const times, gap = 6, 100 * time.Millisecond
	s := spec{Kind: "hold", Direction: string(cluster.Requests)}
	takes, changes := []string{"SET", "SETNX", "GETSET"}, []string{"EVAL", "EVALSHA", "FCALL", "DEL", "UNLINK", "EXPIRE", "PEXPIRE"}
	commands, once := oneOf(d.rng, takes, changes, changes, changes), !d.oneIn(4)
	if d.on.IsRedis {
		s.Commands, s.Once = commands, once
	}
	s = d.onLinks(s)
	for len(parts) < times && (parts == nil || d.at+d.length < d.end) {
		parts = append(parts, d.lasting(s)...)
		d.at += d.length + gap
	}
	return parts
}

// latency is short enough for the proof of the fault to end within its time.
func (d *draft) latency() time.Duration {
	return min(max(d.length/16, time.Millisecond), 200*time.Millisecond).Round(time.Millisecond)
}

func (d *draft) slowLinks() []spec {
	return d.lasting(d.onLinks(spec{Kind: "delay", Latency: duration(d.latency()), Jitter: duration(d.latency() / 2)}))
}

func (d *draft) reset() []spec { return d.now(d.onLinks(spec{Kind: "reset"})) }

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
	s.Kind, s.Stream = "toxic", oneOf(d.rng, toxic.Upstream, toxic.Downstream)
	return d.lasting(d.onLinks(s))
}

// pauseWorker begins half of the pauses just before a write. The clock alone would almost never hit that instant.
func (d *draft) pauseWorker() []spec {
	s := spec{Kind: "pause-host", Hosts: d.itself()}
	if d.oneIn(2) {
		s.AwaitWrite = duration(time.Second + d.times.Work)
	}
	d.occupy(s.AwaitWrite.D() + d.length)
	return d.lasting(s)
}

func (d *draft) killWorker() []spec {
	const life = 5 * time.Second // the start of an interpreter takes much processor time
	d.occupy(d.times.Work + d.times.Rest + life)
	return d.now(spec{Kind: "kill-host", Hosts: d.itself(), Replace: true})
}

// skew moves a wall clock forward or back, and corrects it at the end of the fault.
func (d *draft) skew(s spec) []spec {
	s.Kind = "clock-jump"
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
	return d.skew(spec{Nodes: d.itself()})
}

// hang, crash and restart leave the servers behind one address alone. A managed service would answer with a failover.
func (d *draft) hang() []spec {
	if d.on.OneAddress {
		return d.lateMessages()
	}
	d.occupy(d.length)
	return d.lasting(spec{Kind: "pause-node", Nodes: d.withSentinel()})
}

func (d *draft) crash() []spec {
	if d.on.OneAddress {
		return d.partition()
	}
	d.length = max(d.length, d.on.Down)
	d.occupy(d.length)
	if d.oneIn(2) { // only the process dies, so its machine refuses
		return d.lasting(spec{Kind: "crash-node", Nodes: d.itself()})
	}
	return d.lasting(spec{Kind: "crash-node", Nodes: d.withSentinel(), Silent: true})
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
	losesDisk := d.oneIn(2) && d.on.IsRedis && d.on.HasDisk && d.isStore()
	d.occupy(d.on.Down)
	return d.now(spec{Kind: "restart-node", Nodes: d.itself(), Empty: losesDisk, Down: duration(d.on.Down)})
}

// failover comes once in a round, as the first fault of the first server. An operator waits for one before the next.
func (d *draft) failover() []spec {
	switch isDue := d.isFirst && d.machine == d.Servers[0]; {
	case isDue && d.on.OneAddress:
		return d.lasting(spec{Kind: "failover", How: Dropped.Name})
	case isDue && d.on.HasOperator:
		return d.lasting(spec{Kind: "failover", How: "command"})
	}
	return d.restart()
}
