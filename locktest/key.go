package locktest

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"lockchaos/checker/facts"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/history/lockkey"
	"lockchaos/workloads/workload"
)

// alone is a scenario in which one host takes the free lock twice.
const alone = `lock: {system: %s, ttl: 1s}
hosts: 1
workload: {rounds: 2, work: 2ms, rest: 1ms}
guards: [none]
expect: {none: {outcome: any}}
`

// findKey returns the value of Abilities.Key for a lock. It ends the test if no key shows who has the lock.
func findKey(t *testing.T, b runner.Batch, system string, can Abilities) string {
	t.Helper()
	if can.SeveralKeys || can.Read || can.Permits > 1 { // the hosts tell who has such a lock
		return can.Key
	}
	first, err := runAlone(t, b, system, cmp.Or(can.Key, "{lock}"))
	if err != nil {
		t.Fatal(err)
	}
	if len(first.Grants) == 0 || len(first.Tenures) > 0 { // the scenarios report a lock without grants
		return can.Key
	}
	written, name := lockkey.Written(first.History.Events), first.Grants[0].Lock
	if written == nil {
		t.Fatal("your lock was acquired, but it wrote no key on the servers of the test: use the Redis client that locktest passes")
	}
	var templates []string
	for _, key := range written {
		if at := strings.LastIndex(key, name); at >= 0 { // a prefix may contain the name by chance
			templates = append(templates, key[:at]+"{lock}"+key[at+len(name):])
		}
	}
	key, err := lockkey.Only(templates, func(key string) (bool, error) {
		run, err := runAlone(t, b, system, key)
		return err == nil && len(run.Tenures) > 0 && lockkey.WhyUnreadable(run.History.Events) == "", err
	})
	if err != nil {
		t.Fatal(err)
	}
	if key == "" {
		t.Fatalf(unseen, name, written)
	}
	t.Log(lockkey.Note("your code", key))
	return key
}

const unseen = `locktest cannot see who has the lock %q. Your code wrote the keys %q. It needs one string or hash with that name in its key.
For any other lock, add .With(locktest.Abilities{SeveralKeys: true}) to locktest.Redis(…). The test then asks the workers who has the lock.`

// runAlone runs the scenario alone, and observes one key.
func runAlone(t *testing.T, b runner.Batch, system, key string) (*facts.Run, error) {
	s, err := scenario.Parse(fmt.Appendf(nil, alone, system), "alone.yaml")
	if err != nil {
		return nil, err
	}
	s.Lock.Key = key
	run := runner.Run{Name: system, World: b.WorldName, Scenario: s, Guard: workload.None, Seed: 1, Logs: t.TempDir(), Keep: new(history.History)}
	if b.WorldName == scenario.Simulation {
		err = run.DoIn(bubble(t), b.World, io.Discard)
	} else {
		err = run.Do(context.Background(), b.World, io.Discard)
	}
	if err != nil {
		return nil, err
	}
	return facts.New(run.Keep)
}
