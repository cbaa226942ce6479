// Package load tells whether other work keeps the processors of this machine busy.
package load

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"

	"lockchaos/internal/sys/concurrent"
)

// Gate waits for a calm machine. Its waits are limited, so a machine that is never calm costs little time.
type Gate struct {
	// Helped is set if other programs work for a measurement, as agents and their servers do. Their time cannot be
	// told from a disturbance, so the machine must be calm only before and after the measurement.
	Helped bool

	crowd func() float64 // the threads that want to run, for each processor
	share func() float64 // the part of the processors that this process can get
	// others returns the time that other programs have worked so far, for each processor.
	others func() time.Duration
	tired  time.Time // a wait has failed, so nobody waits before this time
}

// NewGate returns a Gate for this machine.
func NewGate() *Gate { return &Gate{crowd: crowd, share: share, others: others} }

const (
	longestWait = 6 * time.Second // outlasts the start of a virtual machine, or a short build
	pause       = 20 * time.Second
	look        = 20 * time.Millisecond

	crowded    = 3   // threads for each processor
	leastShare = 0.7 // two processors leave this if one other thread is busy
	mostOthers = 0.2 // the part of all processor time that other programs may use during a measurement
)

// await reports whether calm became true.
func (g *Gate) await(ctx context.Context, calm func() bool) bool {
	for end := time.Now().Add(longestWait); !calm(); {
		if time.Now().After(end) {
			g.tired = time.Now().Add(pause)
		}
		if time.Now().Before(g.tired) || concurrent.Sleep(ctx, look) != nil {
			return false
		}
	}
	return true
}

// isCalm reports whether the processors are free now.
func (g *Gate) isCalm() bool { return g.crowd() <= crowded && g.share() >= leastShare }

// Undisturbed calls measure if the machine is calm, and reports whether it stayed so. measure must end the
// processes that it starts.
func (g *Gate) Undisturbed(ctx context.Context, measure func()) bool {
	if !g.await(ctx, g.isCalm) {
		return false
	}
	start, before := time.Now(), g.others()
	measure()
	used, took := g.others()-before, time.Since(start)
	alone := float64(used) <= mostOthers*float64(took)
	return (alone || g.Helped) && g.isCalm()
}

// kernel has the counters of /proc/stat. They are 0 if the system does not tell.
type kernel struct {
	processors, running int
	worked              time.Duration
}

func readKernel() (k kernel) {
	const tick = 10 * time.Millisecond // Linux fixes this unit for programs
	stat, _ := os.ReadFile("/proc/stat")
	var user, nice, system time.Duration
	_, _ = fmt.Sscanf(string(stat), "cpu %d %d %d", &user, &nice, &system)
	_, after, _ := strings.Cut(string(stat), "\nprocs_running ")
	_, _ = fmt.Sscan(after, &k.running)
	k.processors, k.worked = max(1, strings.Count(string(stat), "\ncpu")), (user+nice+system)*tick
	return k
}

func crowd() float64 {
	k := readKernel()
	return float64(k.running) / float64(k.processors)
}

// others counts a child of this process as another program until it has ended.
func others() time.Duration {
	k := readKernel()
	return (k.worked - processorTime(syscall.RUSAGE_SELF) - processorTime(syscall.RUSAGE_CHILDREN)) / time.Duration(k.processors)
}

// share keeps a few processors busy for a moment, and returns the part of their time that it got.
func share() float64 {
	threads := min(runtime.GOMAXPROCS(0), 4)
	var wg sync.WaitGroup
	start, used := time.Now(), processorTime(syscall.RUSAGE_SELF)
	for range threads {
		wg.Go(func() {
			for time.Since(start) < 3*look {
			}
		})
	}
	wg.Wait()
	return float64(processorTime(syscall.RUSAGE_SELF)-used) / float64(time.Since(start)) / float64(threads)
}

func processorTime(who int) time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(who, &u) // it fails only for a wrong argument
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
