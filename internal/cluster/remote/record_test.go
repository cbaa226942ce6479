package remote

import (
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster"
	"lockchaos/internal/history"
)

// The lock of a node behind an agent is recorded like that of a local node.
func TestRecord(t *testing.T) {
	t.Parallel()
	addr, _ := agent(t)
	c := up(t, fleet(t, Member{Name: "m", Agent: addr, Roles: []string{RoleLock}}), cluster.Spec{
		Name: "record", Lock: "L", Nodes: []cluster.NodeSpec{{Name: "n1", Clock: true, Persistence: cluster.PersistAlways}}, Hosts: []cluster.HostSpec{{Name: "w1"}},
	})
	rec, err := history.NewRecorder(io.Discard, history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	defer rec.Close()
	var kept history.History
	rec.Keep(&kept)
	if err := c.Record(deadline(t), rec); err != nil {
		t.Fatal(err)
	}
	var want []string
	began := time.Now()
	do := func(change string, command func() error) {
		t.Helper()
		if err := command(); err != nil {
			t.Fatal(err)
		}
		rec.Add(history.Event{Kind: history.Note, Text: "answered"})
		want = append(want, change, "answered")
	}
	set := func(owner string) func() error {
		return func() error {
			return c.Client("w1", "n1").SetNX(deadline(t), "L", owner, time.Minute).Err()
		}
	}
	for range 50 {
		do("set a w1", set("a"))
		do("delete a w1", func() error {
			return deletes.Run(deadline(t), c.Client("w1", "n1"), []string{"L"}).Err()
		})
	}
	do("set b w1", set("b"))
	do("found b", func() error {
		_, err := c.CrashNode(deadline(t), "n1")
		if err == nil {
			_, err = c.StartNode(deadline(t), "n1")
		}
		return err
	})
	do("expire b", func() error {
		_, err := c.JumpClock(deadline(t), "n1", time.Hour)
		if err == nil {
			_, err = c.Command(deadline(t), "n1", "GET", "L")
		}
		time.Sleep(20 * time.Millisecond)
		return err
	})
	do("set c w1", set("c"))
	var got []string
	for _, e := range kept.Events[1:] {
		if e.Kind == history.Note {
			got = append(got, e.Text)
			continue
		}
		got = append(got, strings.TrimSpace(strings.Join([]string{e.Change.How, e.Owner, e.Host}, " ")))
		if left := e.Change.Until - e.T; e.Change.How == history.ChangeSet && (left > time.Minute+time.Millisecond || left < time.Minute-time.Since(began)) {
			t.Errorf("event %d: %s are left of a lease of a minute", e.Seq, left)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("recorded %q\nwant %q", got, want)
	}
}

var deletes = redis.NewScript(`return redis.call("DEL", KEYS[1])`)
