package kubernetes

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// TestShardedJobs runs the command of each pod of an Indexed Job, and then that of the Job merge. It changes only the
// volumes, and the amount of work.
func TestShardedJobs(t *testing.T) {
	chaos := program(t)
	for dir, says := range map[string]string{
		"overlays/sim-sweep":  "merged from 20 of 20 shards",
		"overlays/sim-hammer": "in 20 rounds",
		"overlays/sim-suite":  "1 of 1 tests passed",
	} {
		t.Run(dir, func(t *testing.T) {
			volume := t.TempDir()
			suite := filepath.Join(volume, "suite.yaml")
			if err := os.WriteFile(suite, []byte("suite: short\nhammers: [{locks: [single], faults: [random], guard: [none], for: 4m}]\n"), 0o644); err != nil {
				t.Fatal(err)
			}
			run := func(p *pod, index int) string {
				here := strings.NewReplacer("$(JOB_COMPLETION_INDEX)", strconv.Itoa(index), "/results", volume, "/etc/chaos/suite/suite.yaml", suite)
				args := slices.Clone(p.spec.Containers[0].Args)
				for i := 1; i < len(args); i++ {
					args[i] = here.Replace(args[i])
					if less, ok := map[string]string{"--seeds": "1-20", "--for": "5m"}[args[i-1]]; ok {
						args[i] = less
					}
				}
				cmd := exec.Command(chaos, args...)
				cmd.Dir, cmd.Env = volume, append(os.Environ(), "HOME="+t.TempDir())
				out, err := cmd.CombinedOutput()
				isShortShard := args[0] == "hammer" && cmd.ProcessState.ExitCode() == 2 // one round may have too few faults
				if err != nil && !isShortShard {
					t.Fatalf("%q: %v\n%s", args, err, out)
				}
				return strings.Join(strings.Fields(string(out)), " ")
			}
			job := setOf(t, manifests(t), dir).pods[0]
			for index := range int(*job.job.Completions) {
				run(job, index)
			}
			if out := run(setOf(t, manifests(t), "overlays/merge").pods[0], 0); !strings.Contains(out, says) {
				t.Errorf("the merge does not say %q: %s", says, out)
			}
		})
	}
}
