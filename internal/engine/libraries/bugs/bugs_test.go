package bugs

import (
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"lockchaos/internal/testkit/repo"
)

const sample = `id: x_lockchaos-redisson-sample
modified: 2026-12-26T00:00:00Z
summary: a sample
details: It has a cause.
affected:
  - package: {ecosystem: Maven, name: "org.acme:locks"}
    versions: [3.10.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.9.0}, {fixed: 3.11.0}]}
database_specific:
  kind: bug
  evidence: replay
  passes: [redisson@3.12.0]
  form: fair
  scenario: ./sample.scenario.yaml
  finding: wedge
`

func readSample(text string) ([]*Bug, error) {
	return read(fstest.MapFS{"redisson/bugs/sample.yaml": {Data: []byte(text)}, "redisson/bugs/sample.scenario.yaml": {}})
}

func TestReach(t *testing.T) {
	before, after, _ := strings.Cut(sample, "    ranges:")
	_, own, _ := strings.Cut(after, "]}\n")
	for text, reaches := range map[string]map[string]Reach{
		sample:       {"3.8.9": Absent, "3.9": Inferred, "3.10.0": Ran, "3.10.11": Inferred, "3.11.0-SNAPSHOT": Inferred, "3.11.0": Absent, "3.100.0": Absent},
		before + own: {"3.8.9": Unchecked, "3.10.0": Ran, "3.12.0": Absent, "4.0.0": Unchecked},
	} {
		all, err := readSample(text)
		if err != nil || len(all) != 1 {
			t.Fatal(all, err)
		}
		for version, want := range reaches {
			if got := all[0].In("Maven", "org.acme:locks", version); got != want {
				t.Errorf("%s: reach %d, want %d in\n%s", version, got, want, text)
			}
		}
	}
}

func TestBranches(t *testing.T) {
	const spring = "org.springframework.integration:spring-integration-redis"
	for name, c := range map[string]struct {
		fixed   string
		reaches map[string]Reach
	}{
		"get-then-delete":    {"6.0.7 6.1.3", map[string]Reach{"5.0.10.RELEASE": Absent, "5.0.11.RELEASE": Inferred, "5.1.1.RELEASE": Absent, "6.0.7": Absent}},
		"interrupted-unlock": {"6.5.9 7.0.5", map[string]Reach{"5.0.4.RELEASE": Absent, "5.0.5.RELEASE": Inferred}},
		"colliding-names":    {"7.0.6 7.1.1", map[string]Reach{"6.5.10": Inferred, "7.0.0": Absent}},
		"shared-owner":       {"", map[string]Reach{"7.1.0": Inferred, "99.0.0": Unchecked}},
	} {
		b := find(t, "spring-integration/"+name)
		if got := strings.Join(b.Fixed(), " "); got != c.fixed {
			t.Errorf("%s is fixed in %q, want %q", name, got, c.fixed)
		}
		for version, want := range c.reaches {
			if got := b.In("Maven", spring, version); got != want {
				t.Errorf("%s in %s: reach %d, want %d", name, version, got, want)
			}
		}
	}
}

func fullName(b *Bug) string { return b.Library.Name + "/" + b.Name() }

func find(t *testing.T, name string) *Bug {
	i := slices.IndexFunc(All(), func(b *Bug) bool { return fullName(b) == name })
	if i < 0 {
		t.Fatalf("the record lacks %s", name)
	}
	return All()[i]
}

func TestCommand(t *testing.T) {
	all, err := readSample(sample)
	if err != nil {
		t.Fatal(err)
	}
	const want = "run libraries/redisson/bugs/sample.scenario.yaml --lock redisson@3.10.0 --option kind=fair"
	if got := strings.Join(all[0].Command(all[0].Seen()), " "); got != want {
		t.Error(got)
	}
}

func TestBadFiles(t *testing.T) {
	for _, c := range [][3]string{
		{"redisson-sample", "other", `id "x_lockchaos-other"`},
		{"summary", "sumary", `unknown field "sumary"`},
		{"    versions: [3.10.0]\n", "", "a version that we ran"},
		{"[3.10.0]", "[3.11.0]", "3.11.0 has the bug, but is in none of the ranges"},
		{"fixed: 3.11.0", "fixed: 3.8.0", `event "3.8.0"`},
		{"@3.12.0", "@3.10.1", "listed as affected"},
		{"redisson@", "redison@", `passes "redison@3.12.0"`},
		{"  kind: bug\n", "", `kind "": expected bug or limit`},
		{"kind: bug", "kind: limit", "a limit needs the key documented"},
		{"kind: bug", "kind: bug\n  needs: retries", "with a condition"},
		{"fair", "unfair", `form "unfair"`},
		{"kind: bug", "kind: bug\n  setting: WithTries(1)", "expected a part of the workaround"},
		{"replay", "unconfirmed", "has the evidence replay"},
		{"  scenario: ./sample.scenario.yaml\n", "", "needs a finding, and one of"},
	} {
		_, err := readSample(strings.Replace(sample, c[0], c[1], 1))
		if err == nil || !strings.HasPrefix(err.Error(), "libraries/redisson/bugs/sample.yaml: ") || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q instead of %q: %v", c[1], c[0], err)
		}
	}
}

func TestProofsExist(t *testing.T) {
	for _, b := range All() {
		for _, proof := range []string{b.Scenario, b.Schedule} {
			file := b.beside(proof)
			if path.Ext(file) == "" {
				file = path.Join("internal/engine/scenario/scenarios", file+".yaml")
			}
			if _, err := os.Stat(repo.Path(file)); proof != "" && err != nil {
				t.Errorf("%s: %v", b.File, err)
			}
		}
	}
}
