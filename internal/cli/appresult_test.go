package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// creditJob adds 25 to a credit of 4711. It retries after an error, and only its guard makes that harmless.
const (
	creditGuard = `redis.call('sadd', KEYS[2], 1) == 1 and `
	creditJob   = `add() { redis-cli -u "$REDIS_URL" EVAL "return ` + creditGuard + `redis.call('incrby', KEYS[1], 25)" 2 credit applied >/dev/null; }
echo "a row of the data: $(redis-cli -u "$REDIS_URL" GET customer)"
add || { echo "connection lost, key $1" >&2; add; }
`
	creditSetup = `redis-cli -u "$REDIS_URL" MSET credit 4711 customer qz63xk`
	creditSuite = "suite: night\napps:\n  - {name: credit, command: sh job.sh qz61xk, setup: sh seed.sh qz62xk, faults: [lost-reply]}\n"
)

func TestAJobIsGuardedPackedAndReplayed(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	u := newUser(t)
	u.env = append(u.env, "LOCKCHAOS_POSTGRES_BIN="+t.TempDir())
	for name, text := range map[string]string{"job.sh": creditJob, "seed.sh": creditSetup, "suite.yaml": creditSuite} {
		write(t, filepath.Join(u.dir, name), text)
	}
	u.must("git init -q && git add . && git commit -qm good")
	u.chaos("run", "suite.yaml", "--results", "before", "--jobs", "1").expect(t, results.ExitExpected, "No damage", "1 of 1 tests passed")
	write(t, filepath.Join(u.dir, "job.sh"), strings.Replace(creditJob, creditGuard, "", 1))
	commit := strings.TrimSpace(u.must("git commit -qam bad && git rev-parse HEAD"))
	if log := u.output(true, "run", "suite.yaml"); !strings.Contains(log, "DAMAGE") || strings.Contains(log, "4761") {
		t.Errorf("the log of a CI job must have the damage, and no value:\n%s", log)
	}
	contains(t, "the trend", u.output(false, "report", "results/runs", "--trend"), "application credit")

	u.must("chaos report results/runs --copy upload/runs")
	u.chaos("compare", "before", "upload/runs", "--fail-on", "new", "--save", "upload/failures").expect(t, results.ExitUnexpected, `application "credit"`, "a lost reply", "upload/failures")
	u.eachFile("upload", func(name string, data []byte) {
		if expectNoSecretIn(t, name, data); strings.Contains(string(unpacked(data)), `"4761"`) || strings.Contains(string(unpacked(data)), " 4761 ") || strings.Contains(string(data), ">4761<") {
			t.Errorf("%s has a value of the data", name)
		}
	})
	u.chaos("run", "--failed", "--results", "upload/runs").expect(t, results.ExitUsage, "sh seed.sh qz62xk", "add --yes")

	u.must("mkdir out && chaos report latest -o out/bug.zip && git clone -q . clone")
	u.eachFile("out", func(name string, data []byte) { expectNoSecretIn(t, name, data) })
	contains(t, "the failure file", u.output(false, "report", "out/bug.zip", "--format", "markdown"), "4736", "4761", commit, "sh seed.sh REDACTED", "connection lost")
	receiver := u
	receiver.dir = filepath.Join(u.dir, "clone")
	replay := []string{"replay", "../out/bug.zip", "--value", "a", "--value", "b"}
	receiver.chaos("replay", "../out/bug.zip", "--yes").expect(t, results.ExitUsage, "lacks 2", "sh seed.sh $VALUE1")
	receiver.chaos(replay...).expect(t, results.ExitUsage, "sh seed.sh a", "add --yes")
	receiver.chaos(append(replay, "--yes")...).expect(t, results.ExitExpected, "a private Redis", "environment was not recorded", "still there, at the saved step")
	receiver.must("git checkout -q HEAD~")
	receiver.chaos(append(replay, "--yes")...).expect(t, results.ExitUnexpected, "the damage is gone", commit)
}

func TestMistakesInAnEntryOfAppsHaveTheirLines(t *testing.T) {
	u := newUser(t)
	write(t, filepath.Join(u.dir, "suite.yaml"), "suite: night\napps:\n  - command: job\n    faults: [kil]\n    stops: 0\n    through: {A: \"localhost:0\"}\n  - setup: x\n")
	u.chaos("lint", "suite.yaml").expect(t, results.ExitUsage, "suite.yaml:4", `"kil"`, "suite.yaml:5", "suite.yaml:6", "suite.yaml:7", "no command given")
}
