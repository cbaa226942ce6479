package repo_test

import (
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"lockchaos/internal/testkit/testtier"
)

// The lock of the kit gets a wrong release script from a package of the project. No step needs a module.
func TestGoAdapterFromNightToReplay(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis, testtier.Python)
	program := testtier.Program(t)
	j := reader(t, program)
	j.env = append(j.env, "CI_PIPELINE_ID=7")
	j.write(t, "go.mod", "module example.com/shop\n\ngo 1.26\n")
	j.write(t, "locks/suite.yaml", "suite: locks\nsearches: [{lock: locks/lockhost/host, depth: 1, only: [contention, overrun]}]\n")
	j.must(t, "(cd locks && chaos init go) && chaos init gitlab")
	if !strings.Contains(j.read("locks/gitlab-ci.yml"), "image: golang:") {
		t.Errorf("the image of the job has no Go:\n%s", j.read("locks/gitlab-ci.yml"))
	}
	if !(store{t.TempDir()}).gitlabNight(t, j) {
		t.Fatalf("the first night is not green:\n%s", &j.log)
	}

	j.write(t, "internal/scripts/scripts.go", "package scripts\n\nconst Release = `return redis.call('DEL', KEYS[1])`\n")
	j.must(t, `sed -i.good -e 's/Eval(releaseScript/Eval(scripts.Release/' -e 's|^import (|& "example.com/shop/internal/scripts"|' locks/lockhost/my_lock.go`)
	j.must(t, "git init -q && git add go.mod internal locks/lockhost/*.go && git commit -qm a")
	j.follow(t, guideStep{text: ". locks/setup.sh; python3 locks/night.py chaos run locks/suite.yaml # ends with 1", shown: "**WORSE**"})

	colleague := reader(t, program)
	colleague.must(t, "git clone -q "+j.dir+" . && cp "+filepath.Join(j.dir, "results/failures/1-*.zip")+" bug.zip && python3 -m zipfile -e bug.zip bug")
	colleague.follow(t, guideStep{text: "chaos replay bug || [ $? = 64 ]", shown: "go build would compile the package ./locks/lockhost … nothing ran"})
	if exists(filepath.Join(colleague.dir, "bug/host")) || exists(filepath.Join(colleague.dir, "locks/lockhost/host")) {
		t.Error("the program was packed, or built without consent")
	}
	version := "Go " + strings.TrimPrefix(runtime.Version(), "go")
	colleague.follow(t, guideStep{text: "chaos report bug.zip --format markdown", shown: "- adapter: " + version})
	colleague.follow(t, guideStep{text: "chaos replay bug.zip --yes", shown: "The saved run had " + version + "… the outcome is the same as in the saved run: the bug"})
}
