package repo_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

const debVersion = "0.0.1"

// patientScenario has a long lease, because chaos does not adapt that of an external host to a busy machine.
const patientScenario = `lock: {system: single, ttl: 1m}
hosts: 2
workload: {kind: counter, rounds: 2}
guards: [none]
expect: {none: {outcome: safe}}
`

// The deb of .goreleaser.yaml can be installed here, and its program and examples work. This needs no
// Docker engine.
func TestDeb(t *testing.T) {
	testtier.In(t, testtier.Long)
	deb, root := buildDeb(t), t.TempDir()
	checkDebContents(t, deb)
	plan := output(t, "apt-get", "install", "--simulate", "--no-install-recommends", deb)
	if !strings.Contains(plan, "Inst lockchaos") {
		t.Errorf("apt-get would not install it:\n%s", plan)
	}
	output(t, "dpkg-deb", "--extract", deb, root)
	chaos := filepath.Join(root, "usr/bin/chaos")
	if out := output(t, chaos, "--version"); !strings.Contains(out, "version "+debVersion+", commit ") {
		t.Errorf("--version: %s", out)
	}
	t.Chdir(filepath.Join(root, "usr/share/doc/lockchaos"))
	output(t, chaos, "doctor")
	output(t, chaos, "run", "single/pause-after-acquire", "single/postgres-pause-after-acquire", "single/clock-jump", "--guard", "none")
	if err := os.WriteFile("patient.yaml", []byte(patientScenario), 0o644); err != nil {
		t.Fatal(err)
	}
	output(t, chaos, "run", "patient.yaml", "--lock", "python3 examples/hosts/my_lock.py", "--guard", "none")
}

func checkDebContents(t *testing.T, deb string) {
	t.Helper()
	files := output(t, "dpkg-deb", "--contents", deb)
	for _, name := range []string{"copyright", "docs/test-a-lock.md", "examples/hosts/my_lock.py", "examples/ci/gitlab-ci.yml"} {
		if !strings.Contains(files, "/usr/share/doc/lockchaos/"+name) {
			t.Errorf("the package has no %s", name)
		}
	}
}

// buildDeb builds the program and its package for this machine. GoReleaser takes ten minutes to
// compile. So buildDeb gives its settings to nFPM, the part of GoReleaser that writes packages.
func buildDeb(t *testing.T) string {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var config struct {
		Name   string `yaml:"project_name"`
		Builds []struct {
			Main, Binary, LDFlags string
			Env, Flags            []string
		}
		NFPMs []map[string]any
	}
	text, err := os.ReadFile(repo.Path(".goreleaser.yaml"))
	must(err)
	must(yaml.Unmarshal(text, &config))
	dir, build, settings := t.TempDir(), config.Builds[0], config.NFPMs[0]
	inRoot := func(name string, args ...string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), name, args...)
		cmd.Dir, cmd.Env = repo.Root, append(os.Environ(), build.Env...)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", cmd, err, out)
		}
	}
	if !exists(repo.Path("scripts/bin/nfpm")) {
		t.Fatal("scripts/bin/nfpm is missing: run make deps-test")
	}

	program, deb, file := filepath.Join(dir, build.Binary), filepath.Join(dir, "test.deb"), filepath.Join(dir, "nfpm.yaml")
	ldflags := strings.NewReplacer("{{ .Version }}", debVersion, "{{ .ShortCommit }}", "0000000").Replace(build.LDFlags)
	inRoot("go", append(append([]string{"build"}, build.Flags...), "-ldflags", ldflags, "-o", program, build.Main)...)

	delete(settings, "formats")
	settings["name"], settings["version"], settings["arch"] = config.Name, debVersion, runtime.GOARCH
	settings["contents"] = append(settings["contents"].([]any), map[string]string{"src": program, "dst": "/usr/bin/" + build.Binary})
	for _, format := range settings["overrides"].(map[string]any) {
		needs := format.(map[string]any)
		needs["depends"] = needs["dependencies"] // its name in nFPM
		delete(needs, "dependencies")
	}
	text, err = yaml.Marshal(settings)
	must(err)
	must(os.WriteFile(file, text, 0o600))
	inRoot("scripts/bin/nfpm", "package", "--config", file, "--target", deb)
	return deb
}
