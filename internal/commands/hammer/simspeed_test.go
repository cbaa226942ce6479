package hammer

import (
	"bytes"
	"context"
	"net"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/testkit/testtier"
)

const (
	randomCall   = "hammer --faults random --on sim --guard none"
	longSettings = " --on sim --ttl 30s --work 2s --down-after 30s"
)

// cost is what a program has used, with its children.
type cost struct {
	wall, processor time.Duration
	memory          float64
}

func costOf(b *testing.B, program, args string) cost {
	cmd := exec.CommandContext(b.Context(), program, append(strings.Fields(args), "--results", b.TempDir())...)
	cmd.SysProcAttr = subprocess.Attributes()
	start := time.Now()
	if out, err := cmd.CombinedOutput(); err != nil {
		b.Errorf("%s: %v\n%s", cmd, err, out)
		return cost{}
	}
	ended := cmd.ProcessState
	return cost{time.Since(start), ended.UserTime() + ended.SystemTime(), float64(ended.SysUsage().(*syscall.Rusage).Maxrss)}
}

// BenchmarkSimulatedCalls reports each cost as a share of that of the program in the environment variable EARLIER. The two
// run at the same time, because the load of a machine changes their processor time by a third.
func BenchmarkSimulatedCalls(b *testing.B) {
	earlier, program := testtier.Hammer.Required(b, "EARLIER"), testtier.Program(b)
	for _, c := range [][2]string{{"random", randomCall}, {"cells", "hammer" + longSettings}, {"versus", "versus --locks sentinel,redlock" + longSettings}} {
		b.Run(c[0], func(b *testing.B) {
			var then cost
			var other sync.WaitGroup
			other.Go(func() { then = costOf(b, earlier, c[1]) })
			now := costOf(b, program, c[1])
			other.Wait()
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(now.processor.Seconds(), "s")
			b.ReportMetric(now.processor.Seconds()/then.processor.Seconds(), "processor")
			b.ReportMetric(now.memory/then.memory, "memory")
		})
	}
}

func TestTenTimesTheRoundsNeedNoMoreMemory(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	memory := func(length string) int64 {
		return measured(t, append(strings.Fields(randomCall)[1:], "--for", length)...).memory
	}
	if short, long := memory("20m"), memory("200m"); long > short*5/4 { // the garbage collector decides the peak within a quarter
		t.Errorf("the long call needs %d MB, and the short one %d MB", long, short)
	}
}

// BenchmarkTwoProcessors reports their wall time as a share of that of one.
func BenchmarkTwoProcessors(b *testing.B) {
	testtier.In(b, testtier.Hammer)
	program := testtier.Program(b)
	one, two := costOf(b, program, randomCall+" --jobs 1"), costOf(b, program, randomCall+" --jobs 2")
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(two.wall.Seconds()/one.wall.Seconds(), "wall")
}

// BenchmarkBesideTheClients reports the speed of random rounds as a share of their limit. That is the speed at which the
// lock clients alone make as many tries and releases, if each reply is there at once.
func BenchmarkBesideTheClients(b *testing.B) {
	testtier.In(b, testtier.Hammer)
	b.Setenv("LOCKCHAOS_TEST_PROGRAM", testtier.Program(b)) // its build must not count
	began := processorTime()
	rows := measured(b, strings.Fields(randomCall)[1:]...).result.Rows
	ours := processorTime() - began
	for i, name := range []string{"single", "single", "redlock"} { // Sentinel's lock has the commands of single
		callAlone(b, name, rows[i].Acquires, int(rows[i].Added))
	}
	clients := processorTime() - began - ours
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(clients.Seconds()/ours.Seconds(), "of-limit")
}

func callAlone(b *testing.B, name string, tries, grants int) {
	system, _ := locks.Find(name)
	isFree, config := true, locks.Config{Name: "lock", TTL: time.Second, Options: locks.Options{Tries: 1}}
	for range system.Nodes {
		client := redis.NewClient(&redis.Options{Addr: "127.0.0.1:0", Protocol: 2, DisableIdentity: true, Dialer: func(context.Context, string, string) (net.Conn, error) {
			return &canned{isFree: &isFree}, nil
		}})
		defer client.Close()
		config.Clients = append(config.Clients, client)
	}
	lock, err := system.New(config)
	if err != nil {
		b.Fatal(err)
	}
	granted := 0
	for try := range tries {
		isFree = try < grants
		if grant, _ := lock.Acquire(b.Context()); grant != nil && grant.Release(b.Context()) == nil {
			granted++
		}
	}
	if granted < grants*99/100 || granted > grants { // a busy machine may let a few tries time out
		b.Fatalf("%s has given %d grants, not %d", name, granted, grants)
	}
}

// canned is a connection to a server that does no work.
type canned struct {
	net.Conn // nil: go-redis needs only the methods below
	isFree   *bool
	replies  bytes.Buffer
}

func (c *canned) Write(command []byte) (int, error) {
	yes, no := ":1\r\n", ":0\r\n"
	if bytes.Contains(command, []byte("\nhello\r")) {
		yes, no = "-ERR unknown command\r\n", "-ERR unknown command\r\n"
	} else if bytes.Contains(command, []byte("\nset\r")) {
		yes, no = "+OK\r\n", "$-1\r\n"
	}
	if !*c.isFree {
		yes = no
	}
	c.replies.WriteString(yes)
	return len(command), nil
}

func (c *canned) Read(p []byte) (int, error)     { return c.replies.Read(p) }
func (*canned) SetDeadline(time.Time) error      { return nil }
func (*canned) SetReadDeadline(time.Time) error  { return nil }
func (*canned) SetWriteDeadline(time.Time) error { return nil }
func (*canned) RemoteAddr() net.Addr             { return new(net.TCPAddr) }
func (*canned) Close() error                     { return nil }
