package hammer

import (
	"bytes"
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/testkit/testtier"
)

const randomCall = "hammer --faults random --on sim --guard none"

func TestTenTimesTheRoundsNeedNoMoreMemory(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	memory := func(length string) int64 {
		return measured(t, append(strings.Fields(randomCall)[1:], "--for", length)...).memory
	}
	if short, long := memory("20m"), memory("200m"); long > short*5/4 { // the garbage collector decides the peak within a quarter
		t.Errorf("the long call needs %d MB, and the short one %d MB", long, short)
	}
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
	lock, err := locks.Open(system, config)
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
