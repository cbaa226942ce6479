package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// Promise: the values that a lock puts into its key and its owner value are in nothing that is shared, even if a later
// call has another environment. The copy has the same verdicts, and the failure file replays.
func TestSecretsInKeysAndOwnerValues(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis, testtier.Python)
	t.Parallel()
	const lock = "python3 my_lock.py --tenant qz61xk --a lock --b w1 --c single --d 1 --e counter"
	for kind, call := range map[results.Kind][]string{
		results.KindExplore: {"explore", "--lock", lock, "--option", "pin=qz62xk", "--depth", "1", "--only", "overrun"},
		results.KindHammer:  {"hammer", "--locks", lock, "--faults", "pause", "--guard", "none", "--workers", "2", "--for", "4s"},
	} {
		t.Run(call[0], func(t *testing.T) {
			t.Parallel()
			u := withAdapter(t, 0)
			edit(t, u.dir, "my_lock.py", strings.NewReplacer(
				"    def run(name: str, work: Callable[..., Any]) -> None:\n", "    def run(name: str, work: Callable[..., Any]) -> None:\n"+
					`        name = f"{{{sys.argv[2]}}}:{os.environ['PREFIX']}:{name}"`+"\n"+
					`        os.environ["PIN"] = init.get("options", {}).get("pin", "")`+"\n",
				"secrets.token_hex(16)", `f"{os.environ['SERVICE']}:{os.environ['PIN']}:{':'.join(sys.argv[2::2])}:{secrets.token_hex(4)}"`,
			).Replace)
			u.must("git commit -qam b")
			first := u
			first.env = append(u.env[:len(u.env):len(u.env)], "SERVICE=qz63xk", "PREFIX=qz64xk")
			first.output(true, append(call, "--results", "results/runs")...)
			u.expectPrivateResult(kind)

			original, copied := only(t, filepath.Join(u.dir, "results/runs")), only(t, filepath.Join(u.dir, "out/copy"))
			verdicts := func(dir string) string {
				out, _ := u.shell("cp -r " + dir + " judged; chaos check judged") // it exits with 1, and rewrites the verdicts
				u.must("rm -rf judged")
				return out
			}
			if was, now := verdicts(original), verdicts(copied); strings.Count(was, "two holders") != strings.Count(now, "two holders") || !strings.Contains(now, "two holders") {
				t.Errorf("the result has\n%s\nbut its copy has\n%s", was, now)
			}

			values := " --value other --value 2 --value 3 --value 4 --value 5 --value 6"
			if kind == results.KindExplore {
				values += " --value seven"
			}
			replay := "chaos replay out/0.zip --yes" + values
			out, _ := u.shell(replay)
			contains(t, "the replay without the variable of the key", out, "the value of PREFIX")
			out, _ = u.shell("export SERVICE=a PREFIX=b; " + replay)
			// A hammer replays in real time, so chance decides whether the late release meets another holder again.
			contains(t, "the replay", out, map[results.Kind]string{results.KindExplore: "the same as in the saved run", results.KindHammer: "the saved failure ("}[kind])
			if strings.Contains(out, "the value of PREFIX") {
				t.Errorf("the replay still lacks the key:\n%s", out)
			}
		})
	}
}
