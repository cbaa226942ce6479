package hammer

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"lockchaos/internal/commands/hammer/faultcost"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/cgroup"
	"lockchaos/internal/text/input"
)

// This file says how many workers and runs on real servers this machine can carry.

// footprint is what one worker takes of this machine.
type footprint struct {
	name string // of many such workers
	// perProcessor is how many of them can compete for a lock on one processor.
	perProcessor int
	bytes        int64
	// start is the processor time until its first job.
	start time.Duration
}

var (
	builtInWorker = footprint{"workers", 40, 16 << 20, 100 * time.Millisecond}
	adapterWorker = footprint{"workers", 25, 64 << 20, 400 * time.Millisecond}
	javaWorker    = footprint{"JVMs", 8, 128 << 20, time.Second}
)

// footprint returns that of the heaviest lock.
func (p *Plan) footprint() footprint {
	heaviest := builtInWorker
	for _, l := range p.locks {
		if l.runsOnJVM() {
			return javaWorker
		}
		if l.External() {
			heaviest = adapterWorker
		}
	}
	return heaviest
}

func (l *lock) runsOnJVM() bool {
	if library, _ := libraries.OfCommand(l.Command); library != nil { // the column has checked it
		return library.Library().Ecosystem == "Maven"
	}
	return l.External() && slices.Contains([]string{"java", "kotlin", "scala", "mvn", "mvnw", "gradle", "gradlew"}, filepath.Base(l.Command[0]))
}

// capacity is what this program may use.
type capacity struct {
	processors int
	bytes      int64
}

func ofThisMachine() capacity {
	return capacity{max(2, runtime.GOMAXPROCS(0)), cgroup.Memory(os.DirFS("/"))}
}

// workersInTable is a few if the user's jobs have many keys. Otherwise the table needs all workers.
func workersInTable(s tally.Settings) int {
	if s.Keys > 1 {
		return min(s.Workers, faultcost.RealWorkers)
	}
	return s.Workers
}

// fitWorkers refuses more workers than this machine can carry.
func (p *Plan) fitWorkers() error {
	s := &p.settings
	s.Workers = workersInTable(*s)
	f := p.footprint()
	fit := max(usualWorkers, int(min(int64(f.perProcessor*p.machine.processors), p.machine.bytes/f.bytes)))
	if p.world == scenario.Simulation || s.Workers <= fit {
		return nil
	}
	return input.BadValue("workers", "%d: this machine can run only %d %s that compete for one lock. Pass --workers %[2]d. If your jobs use many locks, give their number as --keys",
		s.Workers, fit, f.name)
}

// mostWaiting is the most workers for one processor, in runs that mostly wait.
const mostWaiting = 70

// fewestPerProcessor is the number of runs for each processor that go on however busy the machine is.
const fewestPerProcessor = 2

// runsAtOnce returns how many such runs fit side by side on an idle machine. The throttle may admit fewer.
func (p *Plan) runsAtOnce(workers int) int {
	const ofServers = 128 << 20
	byMemory := p.machine.bytes * 3 / 4 / (ofServers + int64(workers)*p.footprint().bytes)
	return cmp.Or(p.jobs, max(1, int(min(byMemory, int64(mostWaiting*p.machine.processors/workers)))))
}

// throttle follows the load of this machine, unless the user has fixed the number of runs, or a failover must meet them all.
// The JVMs of one run keep two processors busy at their start, and Redisson opens 150 connections for each worker on Sentinel.
func (p *Plan) throttle() *runner.Throttle {
	starts, fewest := p.machine.processors, cmp.Or(p.jobs, fewestPerProcessor*p.machine.processors)
	if p.footprint() == javaWorker {
		starts = p.machine.processors / 2
	}
	if p.awaitsFailover {
		fewest = len(p.rows())
	}
	return runner.NewThrottle(starts, fewest)
}

// sideBySide returns how long runs of some lengths take, if each begins as soon as it has room.
func (p *Plan) sideBySide(lengths []time.Duration, places, workers int) time.Duration {
	ends := make([]time.Duration, places)
	const startOfServers = 500 * time.Millisecond // of processor time
	const runsPerProcessor = 6                    // that a slow processor carries
	var started, sum time.Duration
	for _, length := range slices.Backward(slices.Sorted(slices.Values(lengths))) {
		first := slices.Index(ends, slices.Min(ends))
		started = max(started, ends[first]) + (startOfServers+time.Duration(workers)*p.footprint().start)/time.Duration(p.machine.processors)
		ends[first] = started + usualStart + length
		sum += length
	}
	return max(slices.Max(ends), sum/time.Duration(runsPerProcessor*p.machine.processors))
}
