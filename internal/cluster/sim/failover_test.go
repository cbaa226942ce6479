package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
)

// other returns the nodes that keep locks, without the given ones.
func other(names ...string) []string {
	return slices.DeleteFunc([]string{"n1", "n2", "n3"}, func(n string) bool { return slices.Contains(names, n) })
}

// rejoin is how long a test waits until the Sentinels have made an old master a replica.
const rejoin = 6 * time.Second

var sentinels = []string{"s1", "s2", "s3"}

func TestFailover(t *testing.T) {
	grouped(t, "the master is killed", nil, func(w *world) {
		w.from("w1", "SET", "k", "v")
		by := w.masterOf("w1")
		w.want(by, "n1")
		time.Sleep(maxTravel)
		start := time.Now()
		_, _ = w.CrashNode(w.ctx, "n1")
		master := w.await("n1")
		if d := time.Since(start); d < cluster.DefaultDownAfter || d > 4*time.Second {
			w.Errorf("it took %s", d)
		}
		var v any
		v, by = w.from("w1", "SET", "k", "w"), w.masterOf("w1")
		w.want(v, "OK")
		w.want(by, master)
		w.want(w.at(master, "GET", "k"), "w")
		_, _ = w.StartNode(w.ctx, "n1") // n1 has lost its keys, and starts as a master
		w.checkInfo("n1", "role:master")
		time.Sleep(rejoin)
		w.checkInfo("n1", "role:slave")
		w.want(w.at("n1", "GET", "k"), "w")
		w.checkInfo(other("n1", master)[0], "master_host:"+master)
	})
	grouped(t, "writes that no replica received are lost, even at the old master", nil, func(w *world) {
		w.from("w1", "SET", "k", "old")
		time.Sleep(maxTravel)
		join := w.cut([]string{"n1"}, []string{"n2", "n3"})
		w.from("w1", "SET", "k", "new")
		w.from("w1", "SET", "more", 1)
		_, _ = w.PauseNode(w.ctx, "n1")
		master := w.await("n1")
		w.want(w.at(master, "GET", "k"), "old")
		join()
		_, _ = w.ResumeNode(w.ctx, "n1")
		w.want(w.at("n1", "GET", "k"), "new") // n1 is a master until a Sentinel makes it a replica
		time.Sleep(rejoin)
		w.checkInfo("n1", "role:slave")
		w.want(w.at("n1", "GET", "k"), "old")
		w.want(w.at("n1", "GET", "more"), nil)
	})
	grouped(t, "the replica with the most data is promoted", nil, func(w *world) {
		w.cut([]string{"n1"}, []string{"n2"})
		w.from("w1", "SET", "k", 1)
		time.Sleep(300 * time.Millisecond)
		_, _ = w.CrashNode(w.ctx, "n1")
		w.want(w.await("n1"), "n3")
	})
	prefer := func(s *cluster.Spec) {
		s.Nodes = slices.Clone(s.Nodes)
		s.Nodes[1].Prefer = true
	}
	grouped(t, "the preferred replica is promoted even with less data", prefer, func(w *world) {
		w.cut([]string{"n1"}, []string{"n2"})
		w.from("w1", "SET", "k", 1)
		time.Sleep(300 * time.Millisecond)
		_, _ = w.CrashNode(w.ctx, "n1")
		w.want(w.await("n1"), "n2")
		w.want(w.at("n2", "GET", "k"), nil)
		time.Sleep(time.Second)
		w.want(w.at("n3", "GET", "k"), nil) // n3 has lost its keys, too
	})
	grouped(t, "an operator requests a failover", nil, func(w *world) {
		w.from("w1", "SET", "k", "v")
		time.Sleep(maxTravel)
		w.want(w.at("s2", "SENTINEL", "FAILOVER", cluster.Service), "OK")
		if s := fmt.Sprint(w.at("s2", "SENTINEL", "FAILOVER", cluster.Service)); !strings.Contains(s, "INPROG") {
			w.Error(s)
		}
		master := w.await("n1")
		w.want(w.at(master, "GET", "k"), "v")
		time.Sleep(rejoin)
		w.checkInfo("n1", "role:slave")
		w.want(w.from("w1", "GET", "k"), "v")
	})
	grouped(t, "a single Sentinel cannot start a failover", nil, func(w *world) {
		_, _ = w.CrashNode(w.ctx, "s1")
		_, _ = w.CrashNode(w.ctx, "s2")
		_, _ = w.CrashNode(w.ctx, "n1")
		time.Sleep(5 * time.Second)
		if master, err := w.Master(w.ctx); master != "n1" {
			w.Errorf("master %q, %v", master, err)
		}
		_, _ = w.StartNode(w.ctx, "s1")
		w.await("n1")
	})
	grouped(t, "an isolated Sentinel adopts the new master after it reconnects", nil, func(w *world) {
		join := w.cut([]string{"s1"}, []string{"s2", "s3", "n1", "n2", "n3"})
		_, _ = w.CrashNode(w.ctx, "n1")
		master := w.await("n1")
		w.want(w.servers["s1"].monitor.Address(), "n1")
		join()
		time.Sleep(time.Second)
		w.want(w.servers["s1"].monitor.Address(), master)
	})
	grouped(t, "a stopped Sentinel adopts the new master after it resumes", nil, func(w *world) {
		_, _ = w.PauseNode(w.ctx, "s3")
		_, _ = w.CrashNode(w.ctx, "n1")
		master := w.await("n1")
		time.Sleep(rejoin)
		_, _ = w.ResumeNode(w.ctx, "s3")
		time.Sleep(rejoin)
		w.want(w.servers["s3"].monitor.Address(), master)
	})
	grouped(t, "several failovers in a row", nil, func(w *world) {
		old := "n1"
		for range 3 {
			_, _ = w.CrashNode(w.ctx, old)
			master := w.await(old)
			w.want(w.from("w1", "INCR", "k") != nil, true)
			_, _ = w.StartNode(w.ctx, old)
			time.Sleep(rejoin)
			old = master
		}
		for _, n := range other(old) {
			w.want(w.at(n, "GET", "k"), w.at(old, "GET", "k"))
			w.checkInfo(n, "master_host:"+old)
		}
	})
}

// A client on the side of an isolated master writes to that master until a Sentinel reports a new
// master. A client on the other side writes to the new master.
func TestSplitBrain(t *testing.T) {
	grouped(t, "two masters", nil, func(w *world) {
		w.from("w1", "SET", "k", "old")
		w.from("w2", "GET", "k")
		join := w.cut([]string{"n1", "w1"}, []string{"n2", "n3", "s1", "s2", "s3", "w2"})
		master := w.await("n1")
		w.want(w.from("w1", "SET", "k", "one side"), "OK")
		w.want(w.from("w2", "SET", "k", "the other"), "OK")
		w.want(w.at("n1", "GET", "k"), "one side")
		w.want(w.at(master, "GET", "k"), "the other")
		join()
		time.Sleep(rejoin)
		w.want(w.from("w1", "GET", "k"), "the other")
		w.want(w.at("n1", "GET", "k"), "the other")
	})
	one := func(s *cluster.Spec) {
		s.Nodes = slices.Clone(s.Nodes)
		for i := range s.Nodes {
			s.Nodes[i].MinReplicas = 1
		}
	}
	grouped(t, "an isolated master refuses writes after a while", one, func(w *world) {
		w.from("w1", "SET", "k", "old")
		w.cut([]string{"n1", "w1"}, []string{"n2", "n3", "s1", "s2", "s3", "w2"})
		w.want(w.from("w1", "SET", "k", "one side"), "OK")
		w.await("n1")
		time.Sleep(rejoin)
		if s := fmt.Sprint(w.from("w1", "SET", "k", 1)); !strings.HasPrefix(s, "NOREPLICAS ") {
			w.Error(s)
		}
		w.want(w.from("w2", "SET", "k", "the other"), "OK")
	})
}

// The behaviour of a client when its master changes.
func TestFailoverClient(t *testing.T) {
	grouped(t, "it leaves a stopped master as soon as a Sentinel reports a new one", nil, func(w *world) {
		w.from("w1", "SET", "k", 1)
		_, _ = w.PauseNode(w.ctx, "n1")
		start := time.Now()
		w.want(w.from("w1", "SET", "k", 2), "OK")
		if d := time.Since(start); d < cluster.DefaultDownAfter || d >= locks.DefaultReadTimeout.D() {
			w.Errorf("it took %s", d)
		}
	})
	grouped(t, "after a demoted master has disconnected it, it needs a Sentinel to find the new one", nil, func(w *world) {
		w.from("w1", "SET", "k", 1)
		w.cut([]string{"w1"}, sentinels) // w1 gets no messages from the Sentinels
		w.at("s1", "SENTINEL", "FAILOVER", cluster.Service)
		w.await("n1")
		time.Sleep(rejoin)
		start := time.Now()
		s := w.from("w1", "SET", "k", 2)
		if s == "OK" || time.Since(start) < locks.DefaultReadTimeout.D() {
			w.Errorf("%v after %s", s, time.Since(start))
		}
	})
	grouped(t, "any Sentinel can report the new master", nil, func(w *world) {
		w.from("w1", "SET", "k", 1)
		_, _ = w.CrashNode(w.ctx, "s1")
		_, _ = w.CrashNode(w.ctx, "n1")
		w.await("n1")
		w.want(w.from("w1", "SET", "k", 2), "OK")
	})
	grouped(t, "a killed host sends no more queries", nil, func(w *world) {
		w.from("w1", "SET", "k", 1)
		_, _ = w.PauseNode(w.ctx, "n1")
		killed := make(chan time.Time)
		go func() {
			time.Sleep(100*time.Millisecond + 1)
			at := time.Now()
			_, _ = w.KillHost(w.ctx, "w1")
			killed <- at
		}()
		w.want(w.from("w1", "SET", "k", 2), errKilled.Error())
		if d := time.Since(<-killed); d > maxTravel {
			w.Errorf("the command ended %s after the kill", d)
		}
	})
}
