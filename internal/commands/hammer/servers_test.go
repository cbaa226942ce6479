package hammer

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9/logging"

	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

var firstSeed = flag.Int64("first-seed", 1, "the first seed on real servers")

// TestMain lets the test binary also run as the built-in host, and as a busy process.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == "host" {
		if err := host.Main(context.Background()); err != nil {
			os.Exit(1)
		}
		return
	}
	for len(os.Args) == 2 && os.Args[1] == "busy" {
	}
	logging.Disable() // go-redis reports each server that a fault has stopped
	os.Exit(m.Run())
}

type realReadAtEnd struct {
	*local.Cluster
	read func()
}

func (c realReadAtEnd) Close() error {
	c.read()
	return c.Cluster.Close()
}

func onServers(t *testing.T, o request) (*hammered, *plainReads, string) {
	machine, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer machine.Close()
	plain := new(plainReads)
	c, dir := call(t, o, func(b *runner.Batch) {
		b.World = runner.WorldOf(func(ctx context.Context, spec cluster.Spec) (realReadAtEnd, error) {
			c, err := machine.Up(ctx, spec)
			return realReadAtEnd{c, func() { plain.read(spec.Name, c.Direct(cluster.Resource)) }}, err
		})
	})
	t.Log("\n" + said(t, c))
	t.Cleanup(func() { keepIfFailed(t, dir) })
	return c, plain, dir
}

// keepIfFailed copies the folder of a call, because no seed repeats a run on real servers.
func keepIfFailed(t testing.TB, dir string) {
	if !t.Failed() {
		return
	}
	kept, err := os.MkdirTemp("", "failed-hammer-")
	if err == nil {
		err = os.CopyFS(kept, os.DirFS(dir))
	}
	t.Logf("the runs are in %s (%v)", kept, err)
}

// Each third seed runs beside four busy processes.
func TestServersTellTheLocksApart(t *testing.T) {
	testtier.In(t, testtier.Alone, testtier.Hammer)
	for i := range testtier.Size(testtier.Hammer, 1, testtier.Hammer.Count(t, "SEEDS", 20)) {
		o := defaults()
		o.Seed.Value = *firstSeed + int64(i)
		t.Run(fmt.Sprint(o.Seed.Value), func(t *testing.T) {
			if i%3 == 2 {
				keepBusy(t, 4)
			}
			c, plain, dir := onServers(t, o)
			plain.check(t, c, dir)
			for kind, want := range map[string]string{"pause": "broke broke broke", "lagging-crash": "- broke -", "holder-crash": "held held held",
				"waking-master": "- broke -", "planned-failover": "- broke -", "late-command": "held held broke",
			} {
				if got := worstOf(c, kind); got != want {
					t.Errorf("%s: %s, expected %s", kind, got, want)
				}
			}
			expect(t, c, results.ExitExpected, "with a fencing token 0, stuck", "all writes failed until", "with compare-and-set 0 0 0")
		})
	}
}

// A lock that is safe only by doing nothing, or that hides from us, must not pass. Its correct twin must.
func TestServersPassNoIdleLock(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	useKit(t)
	t.Setenv("TMPDIR", t.TempDir())
	for _, way := range []string{"no-expiry", "one-worker", "file", "decoy", "sleepy", "breaker", "quota", "always-lost", "hashed", "mirror", "file-first"} {
		t.Run(way, func(t *testing.T) {
			lock := "python3 testdata/idle_lock.py " + way
			flags := []string{"--guard", "none"}
			for _, never := range only() { // a year would take minutes
				flags = append(flags, "--assume", never)
			}
			measured(t, append(flags, "--locks", lock+" twin")...)
			if u := called(t, append(flags, "--locks", lock+" flawed")...); u.code == results.ExitExpected {
				t.Error("the flawed lock has passed")
			}
		})
	}
}

func useKit(t *testing.T) {
	kit, err := filepath.Abs(repo.Path("examples/hosts"))
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PYTHONPATH", kit)
}

// keepBusy starts processes that each use a processor until the test ends.
func keepBusy(t *testing.T, n int) {
	for range n {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "busy")
		cmd.SysProcAttr = subprocess.Attributes()
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it
	}
}

func TestServersLoseNothingWithoutFaults(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	o := defaults()
	o.Faults.Value = []string{noFaults}
	c, _, _ := onServers(t, o)
	expect(t, c, results.ExitExpected, "with the lock alone 0 0 0", "mutual exclusion held")
}

// usage is what a call of the program has needed. memory is that of its largest process.
type usage struct {
	memory, disk int64 // in MB
	processors   float64
	code         int
	dir          string
	result       *tally.Result
}

// measured is like called, for a call that must pass.
func measured(t testing.TB, args ...string) usage {
	u := called(t, args...)
	if u.code != results.ExitExpected {
		t.Errorf("%s: exit code %d", args, u.code)
		keepIfFailed(t, u.dir)
	}
	return u
}

func called(t testing.TB, args ...string) usage {
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), testtier.Program(t), append([]string{"hammer", "--results", dir}, args...)...)
	cmd.SysProcAttr = subprocess.Attributes()
	start := time.Now()
	out, err := cmd.CombinedOutput()
	took := time.Since(start)
	saved, _ := filepath.Glob(filepath.Join(dir, "*", File))
	u := usage{dir: dir, result: new(tally.Result)}
	if len(saved) == 0 || results.Load(filepath.Dir(saved[0]), File, u.result) != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	var disk int64
	err = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil {
			disk += info.Size()
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	ended := cmd.ProcessState
	u.memory, u.disk = int64(ended.SysUsage().(*syscall.Rusage).Maxrss)>>10, disk>>20
	u.processors, u.code = (ended.UserTime()+ended.SystemTime()).Seconds()/took.Seconds(), ended.ExitCode()
	t.Logf("%s: %d MB of memory, %d MB of disk, %.2f processors\n%s", args, u.memory, u.disk, u.processors, out)
	return u
}

func TestServersNeedNoMoreMemoryForALongCall(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	long, err := time.ParseDuration(cmp.Or(testtier.Hammer.Setting("LONGEST"), "30m"))
	if err != nil {
		t.Fatal("LONGEST:", err)
	}
	for _, tempo := range [][]string{nil, {"--locks", "single", "--work", "0s", "--rest", "0s"}} {
		short := measured(t, append(tempo, "--for", (long/10).String())...)
		whole := measured(t, append(tempo, "--for", long.String())...)
		if whole.memory > short.memory*5/4 || whole.disk >= 100 { // the garbage collector decides the peak within a quarter
			t.Errorf("the long call needs %d MB of memory and %d MB of disk, and the short one %d MB of memory", whole.memory, whole.disk, short.memory)
		}
	}
}

func TestServersAreNotDisturbedByOneBusyProcess(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	keepBusy(t, 1)
	for seed := range int64(5) {
		for _, row := range measured(t, "--seed", fmt.Sprint(*firstSeed+seed)).result.Rows {
			if row.Disturbed > 0 {
				t.Errorf("the machine disturbed %s, %s", row.Lock, row.Label)
			}
		}
	}
}

func TestServersKeepGrantingToManyWorkers(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	for _, workers := range []string{"20", "50"} {
		r := measured(t, "--workers", workers, "--work", "0s", "--faults", noFaults, "--for", "8s").result
		for _, row := range r.Rows {
			if row.Handovers < 150 || row.Wasted > max(row.Won, 3*r.Settings.Workers) {
				t.Errorf("%s workers: %s, %s changed hands %d times, and %d tries won nothing", workers, row.Lock, row.Label, row.Handovers, row.Wasted)
			}
		}
	}
}

func TestServersShowARaceWithoutAFault(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	useKit(t)
	for seed := range int64(20) {
		u := called(t, "--locks", "python3 testdata/get_then_set.py", "--faults", noFaults, "--for", "5s", "--seed", fmt.Sprint(*firstSeed+seed))
		if races := u.result.Locks()[0].Incidents(tally.NoFault.Name); u.code != results.ExitUnexpected || races == 0 {
			t.Errorf("exit code %d, with %d overlaps", u.code, races)
		}
	}
}

// BenchmarkCall measures the calls of docs/internals/measurements.md.
func BenchmarkCall(b *testing.B) {
	testtier.In(b, testtier.Hammer)
	for name, args := range map[string][]string{
		"default": nil,
		"sim":     {"--on", "sim"},
		"etcd":    {"--locks", "etcd", "--ttl", "2s", "--work", "0s-2s", "--faults", "server-pause", "--every", "5s", "--for", "2m"},
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				u := measured(b, args...)
				var held, worked time.Duration
				for _, row := range u.result.Rows {
					held += row.Held
					worked += row.Worked
				}
				b.ReportMetric(u.processors, "processors")
				b.ReportMetric(held.Seconds()/worked.Seconds(), "held")
			}
		})
	}
}

func TestServersShowTwoHoldersOfALockThatWeCannotSee(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis, testtier.Python)
	useKit(t)
	u := called(t, "--locks", "python3 testdata/key_per_owner.py", "--faults", noFaults)
	if l := u.result.Locks()[0]; u.code != results.ExitUnexpected || l.Unseen == nil || len(l.Bugs()) == 0 {
		t.Errorf("exit code %d, with the mistakes %v", u.code, l.Bugs())
	}
}
