package local

import (
	"context"
	"fmt"
	"io"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/history"
)

// BenchmarkLink measures a round trip to a node, directly and through a link.
func BenchmarkLink(b *testing.B) {
	c := up(b, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}, Hosts: []cluster.HostSpec{{Name: "w1"}}})
	direct, err := c.NodeAddr("n1")
	if err != nil {
		b.Fatal(err)
	}
	var took [2]float64
	for i, way := range []struct{ name, addr string }{{"direct", direct}, {"proxied", c.links[pair{"w1", "n1"}].Addr()}} {
		b.Run(way.name, func(b *testing.B) {
			pingLoop(b, c.login, way.addr)
			took[i] = float64(b.Elapsed()) / float64(b.N)
		})
	}
	b.Logf("proxied takes %.2f times as long as direct", took[1]/took[0])
}

func pingLoop(b *testing.B, as wire.Login, addr string) {
	conn, err := as.Dial(b.Context(), "", addr)
	if err != nil {
		b.Fatal(err)
	}
	defer conn.Close()
	buf := make([]byte, 64)
	for b.Loop() {
		if _, err := conn.Write([]byte("*1\r\n$4\r\nPING\r\n")); err != nil {
			b.Fatal(err)
		}
		if _, err := conn.Read(buf); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkCycle measures the commands of a lock, sent by go-redis: SET NX, and then a
// compare-and-delete.
func BenchmarkCycle(b *testing.B) {
	c := up(b, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}, Hosts: []cluster.HostSpec{{Name: "w1"}}})
	for name, p := range map[string]*redis.Client{"direct": c.Direct("n1"), "proxied": c.Client("w1", "n1")} {
		b.Run(name, func(b *testing.B) { cycleLoop(b, p) })
	}
}

func cycleLoop(b *testing.B, p *redis.Client) {
	for b.Loop() {
		if err := cycles(p, "lock", 1); err != nil {
			b.Fatal(err)
		}
	}
}

func cycles(p *redis.Client, key string, many int) error {
	ctx := context.Background()
	for range many {
		if ok, err := p.SetNX(ctx, key, "me", time.Minute).Result(); !ok || err != nil {
			return fmt.Errorf("SET NX: %v, %w", ok, err)
		}
		if err := compareDelete.Run(ctx, p, []string{key}, "me").Err(); err != nil {
			return err
		}
	}
	return nil
}

var compareDelete = redis.NewScript(`if redis.call("GET",KEYS[1])==ARGV[1] then return redis.call("DEL",KEYS[1]) end return 0`)

// BenchmarkRecord measures the cost of recording a lock, for the lock itself and for another key on
// its server. The loops take turns, so that other load on the machine affects all of them.
func BenchmarkRecord(b *testing.B) {
	node, host := cluster.NodeSpec{Name: "n1"}, cluster.HostSpec{Name: "w1"}
	spec := cluster.Spec{Nodes: []cluster.NodeSpec{node}, Hosts: []cluster.HostSpec{host}, Lock: "lock"}
	plain, watched := up(b, spec), up(b, spec)
	rec, err := history.NewRecorder(io.Discard, history.Header{})
	if err != nil {
		b.Fatal(err)
	}
	defer rec.Close()
	if err := watched.Record(deadline(b), rec); err != nil {
		b.Fatal(err)
	}
	ways := []struct {
		c   *Cluster
		key string
	}{{plain, "lock"}, {watched, "other"}, {watched, "lock"}}
	const turn = 200
	var wall, cpu [3]time.Duration
	for b.Loop() {
		for i, w := range ways {
			start, used := time.Now(), processorTime()
			if err := cycles(w.c.Client("w1", "n1"), w.key, turn); err != nil {
				b.Fatal(err)
			}
			wall[i], cpu[i] = wall[i]+time.Since(start), cpu[i]+processorTime()-used
		}
	}
	for i, name := range []string{"", "other", "lock"} {
		if i > 0 {
			b.ReportMetric(float64(wall[i])/float64(wall[0]), name+"/unrecorded")
			b.ReportMetric(float64(cpu[i])/float64(cpu[0]), name+"-cpu/unrecorded")
		}
	}
	b.ReportMetric(float64(cpu[0].Microseconds())/float64(b.N*turn), "cpu-us/cycle")
}

// processorTime returns the processor time that this process has used.
func processorTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkUp starts and closes a cluster of 6 nodes and 30 links.
func BenchmarkUp(b *testing.B) {
	m := open(b)
	var spec cluster.Spec
	for i := range 6 {
		spec.Nodes = append(spec.Nodes, cluster.NodeSpec{Name: fmt.Sprint("n", i)})
	}
	for i := range 5 {
		spec.Hosts = append(spec.Hosts, cluster.HostSpec{Name: fmt.Sprint("w", i)})
	}
	for b.Loop() {
		c, err := m.Up(b.Context(), spec)
		if err != nil {
			b.Fatal(err)
		}
		if err := c.Close(); err != nil {
			b.Fatal(err)
		}
	}
}
