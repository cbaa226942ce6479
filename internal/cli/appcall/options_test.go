package appcall

import (
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/engine/experiment"
)

func TestSavedCallHasOnlyTheFlagsOfItsTest(t *testing.T) {
	for call, says := range map[string]string{
		"run quick":                                 "no call of chaos app",
		"app --twice":                               "lacks --twice or a command",
		"app -- job":                                "lacks --twice or a command",
		"app --twice --results=/x -- job":           "--results",
		"app --twice --into=/x -- job":              "--into",
		"app --twice --i-own-these-servers -- job":  "--i-own-these-servers",
		"app --twice --faults=overlap,kil -- job":   `unknown experiment "kil"`,
		"app --twice --through=A=localhost:0 -- j":  "between 1 and 65535",
		"app --twice --faults=kill -- job --into=x": "",
	} {
		if _, err := Parse(strings.Fields(call)); (err == nil) != (says == "") || err != nil && !strings.Contains(err.Error(), says) {
			t.Errorf("%s: %v, want %q", call, err, says)
		}
	}
}

func TestEachKeyOfAnEntryIsAFlag(t *testing.T) {
	entry := experiment.Entry{"command": {"job 'a b'"}, "name": {"ship"}, "faults": {"kill", "overlap"}, "env": {"A=redis"}, "through": {"B=localhost:1"}, "stops": {"2"}, "timeout": {"1s"}}
	for _, key := range experiment.App.Keys() {
		if entry[key.Name] == nil {
			entry[key.Name] = []string{"x"}
		}
	}
	r, err := Plan(entry)
	if err != nil || r.Name != "ship" || len(r.Call) != len(entry)+3 || !slices.Contains(r.Call, "--faults=kill,overlap") || r.Call[len(r.Call)-1] != "a b" {
		t.Fatalf("%v: %+v", err, r)
	}
}

func TestReplayLeavesTheServersOfTheSenderAlone(t *testing.T) {
	call := strings.Fields("app --postgres=a --redis=b --redis=c --reset=d -- job --redis=e")
	for own, want := range map[*OwnServers]string{{}: "app --reset=d -- job --redis=e", {Reset: "true"}: "app -- job --redis=e"} {
		if rest, redis := own.WithoutServers(call); strings.Join(rest, " ") != want || redis != 2 {
			t.Errorf("%q and %d servers, want %q", rest, redis, want)
		}
	}
}
