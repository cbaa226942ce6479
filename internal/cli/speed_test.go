package cli

import (
	"cmp"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"

	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

// timedCall is a line of a shell, with the lines that prepare its input. $N is each of the sizes in turn.
type timedCall struct{ name, sizes, before, line string }

const (
	simulatedHammer = "chaos hammer --on sim "
	atRandom        = simulatedHammer + "--faults random --guard none "
	aLongLease      = simulatedHammer + "--locks sentinel,redlock --guard none --faults pause,crash,restart --for 20m --ttl $N"
	someResults     = simulatedHammer + `--locks single --faults pause --results one
		mkdir all; for i in $(seq $N); do cp -r one/2* all/$i; done`
)

var timedCalls = []timedCall{
	{"default", "5", "", simulatedHammer},
	{"own-settings", "10", "", simulatedHammer + "--ttl 30s --work 200ms --workers $N --assume deaths=1h"},
	{"crowd", "40", "", simulatedHammer + "--ttl 30s --work 300ms --workers $N --budget 99.95%"},
	{"lease", "3s 30s", "", simulatedHammer + "--ttl $N"},
	{"workers", "5 50", "", simulatedHammer + "--workers $N"},
	{"jobs", "1/s 10/s", "", simulatedHammer + "--assume jobs=$N"},
	{"random-length", "10m 100m", "", atRandom + "--for $N"},
	{"random-workers", "5 50", "", atRandom + "--for 10m --workers $N"},
	{"versus", "1s 10s", "", "chaos versus --on sim --locks sentinel --ttl $N"},
	{"run", "20 200", "", "chaos run redlock/hammer --on sim --seeds 1-$N"},
	{"explore", "1s 10s", "", "chaos explore --lock redlock --depth 1 --ttl $N"},
	{"page", "3s 30s", aLongLease, "chaos report latest --format html"},
	{"budget", "3s 30s", simulatedHammer + "--locks single,redlock --ttl $N", "chaos report latest --budget 99.99%"},
	{"check", "3s 30s", aLongLease, "chaos check latest"},
	{"compare", "3s 30s", aLongLease + "\n" + aLongLease + " --seed 2", "chaos compare latest latest"},
	{"shrink", "5 50", atRandom + "--locks single --for 4m --workers $N", "chaos shrink $(ls results/runs/2*/*.zip | head -1)"},
	{"trend", "30 300", someResults, "chaos report all --trend"},
	{"inventory", "10 100", `mkdir all; for i in $(seq $N); do cp -r "$REPO/internal/commands/inventory/testdata/code" all/$i; done`, "chaos inventory all"},
	{"odds", "100000 1000000", "seq $N | sed s/$/us/ > times.txt", "chaos odds --ttl 1s --rate 1/s --work times.txt"},
}

// cost is what a program has used, with its children.
type cost struct{ seconds, megabytes float64 }

// costOf returns an error if the call has no answer. A failed test is one.
func (c timedCall) costOf(b *testing.B, program, size string) (used cost, err error) {
	dir := b.TempDir()
	for _, lines := range []string{c.before, c.line} {
		cmd := exec.CommandContext(b.Context(), "sh", "-c", `chaos() { "$CHAOS" "$@" || test $? = 1; }; set -e; `+lines)
		cmd.Dir, cmd.SysProcAttr = dir, subprocess.Attributes()
		cmd.Env = append(os.Environ(), "CHAOS="+program, "N="+size, "REPO="+repo.Root, "GOGC=")
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Logf("%s: %s: %v\n%s", program, lines, err, out)
			return used, err
		}
		ended := cmd.ProcessState
		used = cost{(ended.UserTime() + ended.SystemTime()).Seconds(), float64(ended.SysUsage().(*syscall.Rusage).Maxrss) / 1024}
	}
	return used, nil
}

// BenchmarkCommands reports the processor time and the peak memory of each call, and how its time grows with its size. The
// program in the variable EARLIER runs at the same time, because the load of a machine changes processor time by a third.
func BenchmarkCommands(b *testing.B) {
	testtier.In(b, testtier.Hammer)
	earlier, program := testtier.Hammer.Setting("EARLIER"), testtier.Program(b)
	for _, c := range timedCalls {
		var usual float64
		for _, size := range strings.Fields(c.sizes) {
			b.Run(c.name+"="+strings.ReplaceAll(size, "/", "-per-"), func(b *testing.B) {
				var then cost
				var lacksIt error
				var other sync.WaitGroup
				if earlier != "" {
					other.Go(func() { then, lacksIt = c.costOf(b, earlier, size) })
				}
				now, err := c.costOf(b, program, size)
				if other.Wait(); err != nil {
					b.Fatal(err)
				}
				usual = cmp.Or(usual, now.seconds)
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(now.seconds, "s")
				b.ReportMetric(now.megabytes, "MB")
				b.ReportMetric(now.seconds/usual, "growth")
				if earlier != "" && lacksIt == nil {
					b.ReportMetric(then.seconds, "earlier-s")
					b.ReportMetric(then.megabytes, "earlier-MB")
				}
			})
		}
	}
}
