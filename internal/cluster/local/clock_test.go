package local

import (
	"bufio"
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/clock"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/redisserver"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// clocked returns a cluster with one node, whose clock can be set by libfaketime.
func clocked(t *testing.T, persistence string) *Cluster {
	t.Helper()
	testtier.Needs(t, testtier.Redis, testtier.Faketime)
	m := open(t)
	if m.clocks.Lib == "" {
		t.Fatalf("%s was not found: apt-get install libfaketime", clock.FaketimePattern)
	}
	c, err := m.Up(deadline(t), cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Persistence: persistence, Clock: true}}})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func readerOf(t *testing.T, c *Cluster) *clock.Reader {
	t.Helper()
	reader, err := clock.DialReader(deadline(t), c.login, c.redis("n1").Port.Addr())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(reader.Close)
	return reader
}

// expectAhead checks how far the clock of the node is ahead of ours.
func expectAhead(t *testing.T, c *Cluster, want time.Duration) {
	t.Helper()
	r, err := readerOf(t, c).Best()
	if err != nil {
		t.Fatal(err)
	}
	if off := (r.Ahead() - want).Abs(); off > r.Doubt+redisserver.MaxLeap {
		t.Errorf("the clock is %s ahead, want %s ± %s", r.Ahead(), want, r.Doubt+redisserver.MaxLeap)
	}
}

func jump(t *testing.T, c *Cluster, by time.Duration) string {
	t.Helper()
	proof, err := c.JumpClock(deadline(t), "n1", by)
	if err != nil {
		t.Fatalf("jump by %s: %v", by, err)
	}
	return proof
}

func setRate(t *testing.T, c *Cluster, setRate float64) string {
	t.Helper()
	proof, err := c.SetClockRate(deadline(t), "n1", setRate)
	if err != nil {
		t.Fatalf("rate %g: %v", setRate, err)
	}
	return proof
}

func pttl(t *testing.T, c *Cluster, key string) time.Duration {
	t.Helper()
	v, err := c.Command(deadline(t), "n1", "PTTL", key)
	if err != nil {
		t.Fatal(err)
	}
	return time.Duration(v.(int64)) * time.Millisecond
}

func TestClockJumps(t *testing.T) {
	t.Parallel()
	c := clocked(t, "")
	expectAhead(t, c, 0)
	set(t, c, "n1", "lock", "w1")
	if _, err := c.Command(deadline(t), "n1", "PEXPIRE", "lock", 60_000); err != nil {
		t.Fatal(err)
	}
	t.Log(jump(t, c, 40*time.Second))
	expectAhead(t, c, 40*time.Second)
	if left := pttl(t, c, "lock"); left > 20*time.Second || left < 15*time.Second {
		t.Errorf("after 40s forward %s of 60s are left", left)
	}
	jump(t, c, -100*time.Second)
	expectAhead(t, c, -60*time.Second)
	if left := pttl(t, c, "lock"); left > 120*time.Second || left < 115*time.Second {
		t.Errorf("after 100s back %s are left, want about 120s", left)
	}
	jump(t, c, 2*time.Minute+time.Millisecond)
	if v := get(t, c, "n1", "lock"); v != "" {
		t.Errorf("after its TTL, the lock still belongs to %q", v)
	}
	jump(t, c, -1500*time.Microsecond-58*time.Second)
	expectAhead(t, c, 1999500*time.Microsecond)
}

// TestClockGoesOn reads a clock while its settings are changed. Between two readings, the clock may
// only move as far as the settings allow.
func TestClockGoesOn(t *testing.T) {
	t.Parallel()
	c := clocked(t, "")
	reader := readerOf(t, c)
	stop, done := make(chan struct{}), make(chan struct{})
	var all []clock.Reading
	go func() {
		defer close(done)
		for {
			r, err := reader.Read()
			if err != nil {
				t.Error(err)
				return
			}
			all = append(all, r)
			select {
			case <-stop:
				return
			default:
			}
		}
	}()
	jumps := []time.Duration{500 * time.Millisecond, -300 * time.Millisecond}
	leap := redisserver.MaxLeap // on a busy machine, a change of the rate may come late
	change := func(r float64) {
		k := c.redis("n1").Clock
		by := math.Abs(r - k.Rate)
		setRate(t, c, r)
		leap = max(leap, time.Duration(by*float64(k.Late)))
	}
	change(1.1)
	change(1.05)
	jump(t, c, jumps[0])
	change(0.9)
	change(0.995)
	jump(t, c, jumps[1])
	change(1)
	close(stop)
	<-done
	seen := 0
	for i, r := range all[1:] {
		p := all[i]
		went, passed := r.Shown.Sub(p.Shown), r.At.Sub(p.At)
		doubt := p.Doubt + r.Doubt // the uncertainty of the time between the readings
		low, high := (passed-doubt)*9/10-leap, (passed+doubt)*11/10+leap
		if went >= low && went <= high {
			continue
		}
		if seen < len(jumps) && went >= low+jumps[seen] && went <= high+jumps[seen] {
			seen++
			continue
		}
		t.Errorf("reading %d: the clock advanced by %s in %s ± %s", i, went, passed, doubt)
	}
	if seen != len(jumps) {
		t.Errorf("%d of %d jumps were seen in %d readings", seen, len(jumps), len(all))
	}
}

// TestRateLeavesNoJump sets a rate and resets it at once. The clock must then be almost right, for
// any rate and any age of the server.
func TestRateLeavesNoJump(t *testing.T) {
	t.Parallel()
	c := clocked(t, "")
	n := c.redis("n1")
	for _, r := range []float64{0.01, 0.9, 1.005, 1.1, 10, 100} {
		before, err := readerOf(t, c).Best()
		if err != nil {
			t.Fatal(err)
		}
		if err := n.Clock.Set(0, r); err != nil {
			t.Fatal(err)
		}
		from := n.Clock.From
		first, err := readerOf(t, c).Best()
		if err != nil {
			t.Fatal(err)
		}
		if err := n.Clock.Set(0, 1); err != nil {
			t.Fatal(err)
		}
		want := before.Ahead() + redisserver.Drift(r, first.At.Sub(from))
		doubt := before.Doubt + first.Doubt*time.Duration(max(1, r)) + redisserver.MaxLeap
		if off := (first.Ahead() - want).Abs(); off > doubt {
			t.Errorf("with a rate of %g the clock was %s ahead, want %s ± %s", r, first.Ahead(), want, doubt)
		}
	}
}

func TestRateIsSeen(t *testing.T) {
	t.Parallel()
	c := clocked(t, "")
	for _, r := range []float64{1.001, 1.005, 0.98, 1.1, 0.9, 10, 1, 1} {
		t.Logf("rate %g: %s", r, setRate(t, c, r))
	}
}

func TestRestartKeepsClock(t *testing.T) {
	t.Parallel()
	c := clocked(t, cluster.PersistAlways)
	jump(t, c, time.Hour)
	set(t, c, "n1", "lock", "w1")
	if _, err := c.Command(deadline(t), "n1", "PEXPIRE", "lock", 60_000); err != nil {
		t.Fatal(err)
	}
	restartNode(t, c)
	expectAhead(t, c, time.Hour)
	if left := pttl(t, c, "lock"); left > 60*time.Second || left < 50*time.Second {
		t.Errorf("after a restart %s of 60s are left", left)
	}
	setRate(t, c, 1.1)
	before, err := readerOf(t, c).Best()
	if err != nil {
		t.Fatal(err)
	}
	restartNode(t, c)
	after, err := readerOf(t, c).Best()
	if err != nil {
		t.Fatal(err)
	}
	want := before.Ahead() + redisserver.Drift(1.1, after.At.Sub(before.At))
	if off := (after.Ahead() - want).Abs(); off > before.Doubt+after.Doubt+redisserver.MaxLeap {
		t.Errorf("after a restart at a rate of 1.1 the clock is %s ahead, want %s", after.Ahead(), want)
	}
	setRate(t, c, 1)
	jump(t, c, -time.Hour)
}

func restartNode(t *testing.T, c *Cluster) {
	t.Helper()
	if _, err := c.CrashNode(deadline(t), "n1"); err != nil {
		t.Fatal(err)
	}
	if _, err := c.JumpClock(deadline(t), "n1", time.Second); err == nil {
		t.Error("JumpClock proved a jump, although the node was down")
	}
	if _, err := c.StartNode(deadline(t), "n1"); err != nil {
		t.Fatal(err)
	}
}

// TestClockFileIsNeverHalf replaces the file of a clock as fast as possible. Each reading must show
// one of the two times.
func TestClockFileIsNeverHalf(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	c := clocked(t, "")
	n := c.redis("n1")
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan int)
	go func() {
		written := 0
		for by := time.Hour; ctx.Err() == nil; by = -by {
			if err := n.Clock.Set(by, 1); err != nil {
				t.Error(err)
				break
			}
			written++
		}
		done <- written
	}()
	reader := readerOf(t, c)
	seen := map[time.Duration]int{}
	for range 3000 {
		r, err := reader.Read()
		if err != nil {
			t.Fatal(err)
		}
		seen[r.Ahead().Round(time.Second)]++
	}
	stop()
	if written := <-done; len(seen) != 2 || seen[0] == 0 || seen[time.Hour] == 0 {
		t.Errorf("while the file was written %d times the clock was ahead by %v", written, seen)
	}
}

func TestClockOfOtherNodes(t *testing.T) {
	t.Parallel()
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}})
	if _, err := c.JumpClock(deadline(t), "n1", time.Second); err == nil || !strings.Contains(err.Error(), "not started with a settable clock") {
		t.Errorf("got %v", err)
	}
	if _, err := c.SetClockRate(deadline(t), "n9", 2); err == nil || !strings.Contains(err.Error(), `unknown node "n9"`) {
		t.Errorf("got %v", err)
	}
}

// The dynamic loader ignores a library that it cannot load. So the start of a node must check that
// libfaketime changes the clock.
func TestLibraryThatDoesNothing(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	m := open(t)
	m.clocks.Lib = "/no/libfaketime.so"
	_, err := m.Up(deadline(t), cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Clock: true}}})
	if err == nil || !strings.Contains(err.Error(), clock.ErrNotFaked.Error()) {
		t.Errorf("got %v", err)
	}
}

func TestNoSharedMemoryIsLeft(t *testing.T) {
	t.Parallel()
	c := clocked(t, "")
	restartNode(t, c)
	if left, _ := filepath.Glob(fmt.Sprintf("/dev/shm/*faketime_*_%d", c.redis("n1").Proc.Pid)); len(left) > 0 {
		t.Errorf("left: %v", left)
	}
}

// TestSweepRemovesSharedMemory covers a server that was starting when its harness was killed.
func TestSweepRemovesSharedMemory(t *testing.T) {
	t.Parallel()
	const pid = 1 << 30 // above any pid of Linux
	for _, name := range []string{"faketime_shm_%d", "sem.faketime_sem_%d"} {
		if err := os.WriteFile(filepath.Join("/dev/shm", fmt.Sprintf(name, pid)), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(func() { clock.RemoveShared(pid) })
	base := t.TempDir()
	deadDir(t, base, "", process.Entry{What: "redis-server n1", PID: pid, Start: 1})
	if _, err := Sweep(base); err != nil {
		t.Fatal(err)
	}
	if left, _ := filepath.Glob(fmt.Sprintf("/dev/shm/*faketime_*_%d", pid)); len(left) > 0 {
		t.Errorf("left: %v", left)
	}
}

// The server kills the child that copies its data if the replica leaves. About one such child in a hundred
// hangs under libfaketime. The next replica must still get an answer.
func TestKilledCopiesDoNotBlockReplicas(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	c := clocked(t, "")
	addr := c.redis("n1").Port.Addr()
	for _, command := range [][]any{
		{"CONFIG", "SET", "repl-diskless-sync", "yes", "repl-diskless-sync-delay", 0, "hz", 500},
		{"EVAL", "for i = 1, 2000 do redis.call('SET', i, string.rep('x', 1500)) end return 0", 0}, // the child calls malloc for each value
	} {
		if _, err := c.login.Ask(deadline(t), addr, command...); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 500 {
		replica, err := c.login.Dial(deadline(t), "", addr)
		if err != nil {
			t.Fatal(err)
		}
		replica.SetDeadline(time.Now().Add(stalltest.Patience))
		in := bufio.NewReader(replica)
		line, err := wire.Exchange(replica, in, "REPLCONF", "capa", "eof")
		if err == nil {
			line, err = wire.Exchange(replica, in, "PSYNC", "?", "-1")
		}
		for err == nil && !strings.HasPrefix(line, "$EOF") { // the first line of the child
			line, err = in.ReadString('\n')
		}
		replica.Close()
		if err != nil {
			t.Fatalf("replica %d got no copy: %v", i, err)
		}
	}
}
