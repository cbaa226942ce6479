package repo_test

import (
	"path/filepath"
	"regexp"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// The binary of a test knows neither its commit nor its modules, so this test needs the real program.
func TestTheProgramNamesItsCommitAndModules(t *testing.T) {
	testtier.In(t, testtier.CI)
	program, dir := testtier.Program(t), t.TempDir()
	if got := output(t, program, "--version"); !regexp.MustCompile(`(?s), commit [0-9a-f]{7}.*redsync v4.*go-redis v9`).MatchString(got) {
		t.Errorf("the version is %s", got)
	}
	output(t, program, "run", "single/baseline", "--on", "sim", "--guard", "none", "--results", dir)
	runs, _ := filepath.Glob(filepath.Join(dir, "*", "single.baseline", "none", "t1"))
	if len(runs) != 1 {
		t.Fatalf("the runs are %q", runs)
	}
	var m results.Manifest
	if err := results.Load(runs[0], results.ManifestFile, &m); err != nil || m.Machine.Modules["github.com/jackc/pgx/v5"] == "" {
		t.Errorf("the manifest has %+v, %v", m.Machine, err)
	}
}
