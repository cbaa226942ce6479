package catalogue

import (
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/experiment"
)

func setupOf(t *testing.T, lock string) Setup {
	t.Helper()
	all, err := deployment.Parse([]string{lock}, experiment.Servers{TTL: experiment.Given(2 * time.Second)})
	if err != nil {
		t.Fatal(err)
	}
	return SetupOf(all[0])
}

func TestEachNameStandsForOneEntry(t *testing.T) {
	seen := map[string]*Fault{}
	for _, f := range All() {
		for _, name := range []string{f.Name, f.Stored(), f.Title} {
			if other := seen[name]; other != nil && other != f {
				t.Errorf("%q names both %s and %s", name, other.Name, f.Name)
			}
			seen[name] = f
		}
		if parsed, _ := Parse(f.Stored()); Find(f.Name) != f || FindStored(f.Stored()) != f || parsed != f {
			t.Errorf("%s is not found by its names", f.Name)
		}
	}
}

func TestAnUnknownFaultGetsTheNearestName(t *testing.T) {
	for text, want := range map[string]string{
		"pause-host":              "did you mean pause?",
		"clock-rate":              "did you mean clock-skew?",
		"partition+clock-skwe":    "clock-skew",
		"partiton":                "partition",
		"randon":                  "random",
		"pause+":                  "a fault on each side",
		"pause+random":            "random cannot be combined with a fault",
		"pause+pause":             "it has pause twice",
		"pause+holder-crash":      "so they cannot be combined",
		"crash+returning-master":  "is a variant of crash",
		"partition+waking-master": "needs an undisturbed failover",
		"delay+late-command":      "combines only with a fault of the holder",
		"crash+planned-failover":  "crash stops one",
		"pause+crash+delay+flush": "at most 3",
	} {
		if f, err := Parse(text, "random"); f != nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, expected %q", text, err, want)
		}
	}
	for _, k := range faults.Kinds() {
		if f, err := Parse(k.Name); f == nil && !strings.Contains(err.Error(), "did you mean") {
			t.Errorf("the scenario's fault %s gets no name: %v", k.Name, err)
		}
	}
}

func TestACombinationIsOneFaultWhereverItIsNamed(t *testing.T) {
	f, err := Parse("partition + split-typo")
	if err == nil {
		t.Errorf("%s is accepted", f.Name)
	}
	f, _ = Parse("split + clock-skew")
	if f != Find("partition+clock-skew") || !f.IsLike(Find("clock-skew+partition")) || f.IsLike(Find("partition+crash")) {
		t.Errorf("%+v", f)
	}
}

func TestWhatALockLacksForACombination(t *testing.T) {
	for _, c := range []struct{ lock, fault, lacks string }{
		{"redlock", "crash+server-pause", ""},
		{"sentinel", "crash+server-pause", ""},
		{"etcd", "crash+server-pause", ""},
		{"single", "crash+server-pause", "more servers"},
		{"redlock", "crash+server-pause+restart", "more servers"},
		{"single", "crash+flush", ""},
		{"single", "crash+evict", "more servers"},
		{"etcd", "partition+clock-skew", "a lock in Redis"},
		{"redlock", "pause+lagging-crash", "replicas"},
		{"managed", "pause+demoted", ""},
	} {
		if got := Find(c.fault).Lacks(setupOf(t, c.lock)); (got == "") != (c.lacks == "") || !strings.Contains(got, c.lacks) {
			t.Errorf("%s lacks %q for %s", c.lock, got, c.fault)
		}
	}
}

func TestOnlyAServerThatRunsIsFlushed(t *testing.T) {
	variants := Find("crash+flush").Variants(setupOf(t, "single"))
	if len(variants) != 1 || !slices.Equal(variants[0].Order, []*Fault{Flush, Crash}) {
		t.Errorf("%+v", variants)
	}
}

func TestACombinationSelectsTheVariantsOfItsParts(t *testing.T) {
	for name, want := range map[string][]string{
		"clock-jump+restart":        {"clock-jump+minority-restart", "minority-clock+restart"},
		"server-pause+worker-clock": {"waking-master+worker-clock"},
		"pause+crash":               {"pause+returning-master"},
		"partition+crash":           nil,
		"pause+flush":               nil,
	} {
		f := Find(name)
		if got := Names(f.Selects()); !slices.Equal(got, want) {
			t.Errorf("%s selects %v, expected %v", name, got, want)
		}
		if slices.ContainsFunc(f.Selects(), func(variant *Fault) bool { return variant.Of != f || !variant.SharesRow() }) {
			t.Errorf("a variant of %s has another row", name)
		}
	}
}
