package scenario

import (
	"fmt"
	"strings"
	"testing"

	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/scenario/scenarios"
)

func TestLibraryAsLock(t *testing.T) {
	for text, want := range map[string]string{
		"redisson":                             "redisson-4-8-0-watchdog 1 map[]",
		"redisson@3.43.0:kind=fair:timeout=1s": "redisson-3-43-0-fair 1 map[timeout:1000]",
		"redisson:nodes=sentinel":              "redisson-4-8-0-watchdog sentinel",
		"redis-py":                             "redis-py 1", // old names keep their meaning
		"redislock":                            "redislock  map[]",
		"redis-py:kind=with":                   "redis-py-8-2-1-with 1",
		"./hosts/a@1.2":                        "a-1 1",
		"redisson:fair":                        "expected NAME=VALUE",
		"redisson:kind=fair:kind=spin":         "kind is given twice",
		"key=acme: python3 a.py":               "write key=acme:{lock}",
		"redison":                              "did you mean redisson",
	} {
		l, err := ParseLock(text)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(l.Name(), " ", l.Layout, " ", l.Settings)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestLibraryInScenario(t *testing.T) {
	parse := func(lock string) (*Scenario, error) {
		return Parse([]byte("name: mine\nlock: "+lock+"\nhosts: 2\nworkload: {rounds: 1}\nguards: [none]\nexpect: {none: {outcome: safe}}\n"), "mine.yaml")
	}
	s, err := parse("{system: redisson@3.43.0, ttl: 1s, nodes: sentinel, settings: {kind: fair, timeout: 2s}}")
	if err != nil {
		t.Fatal(err)
	}
	saved, err := s.WithGuard("none", s.Expect["none"], "a copy")
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(saved.Lock.Title(), " ", saved.Lock.Layout, " ", saved.Lock.Settings); got != "Redisson 3.43.0, fair sentinel map[timeout:2000]" {
		t.Error(got)
	}
	_, err = parse("{system: redisson@latest, ttl: 1s}")
	if got := fmt.Sprint(err); !strings.Contains(got, "mine.yaml:2") || !strings.Contains(got, `version "latest"`) {
		t.Error(got)
	}
}

func TestColonInOption(t *testing.T) {
	const want = `kind "fair:timeout=1s"`
	spec, _ := lockspec.Named("redisson").WithOptions(map[string]any{"kind": "fair:timeout=1s"})
	if _, err := ParseLock(spec.String()); !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("as a flag: %v", err)
	}
	l := Lock{System: "redisson", Settings: map[string]any{"kind": "fair:timeout=1s"}}
	if p := l.expandLibrary(); p == nil || !strings.Contains(p.Message, want) {
		t.Errorf("in a scenario: %v", p)
	}
}

func TestFailoverNeedsNodes(t *testing.T) {
	for _, c := range []struct{ scenario, lock, want string }{
		{"sentinel/lost-lock", "redisson", "add --nodes sentinel"},
		{"sentinel/failover", "python3 my_lock.py", "add --nodes sentinel"},
		{"cluster/lost-lock", "redisson", "add --nodes cluster"},
		{"sentinel/lost-lock", "go-zero@1.10.3", "uses 1 and 0"}, // it has no such nodes
	} {
		s, err := NewCatalogue(scenarios.Files).Get(c.scenario)
		if err == nil {
			_, err = s.WithLock(c.lock)
		}
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%v: got %v", c, err)
		}
	}
}
