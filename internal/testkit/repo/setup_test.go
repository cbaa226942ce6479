package repo_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/testkit/repo"
)

// machine is a PATH with a few real tools, and with scripts in place of others. "make fresh-test" tries a real one.
func machine(t *testing.T, scripts map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"dirname", "ln", "mktemp", "rm", "sed"} {
		real, err := exec.LookPath(name)
		if err == nil {
			err = os.Symlink(real, filepath.Join(dir, name))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, script := range scripts {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// runOn runs a script of the project in the folder of a machine.
func runOn(t *testing.T, dir, script string, args ...string) (string, error) {
	t.Helper()
	path, err := filepath.Abs(filepath.Join(repo.Path("scripts"), script))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(path, args...)
	cmd.Dir, cmd.Env = dir, []string{"PATH=" + dir}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestSetUp(t *testing.T) {
	const (
		linux, user = "echo Linux", "echo 1000"
		aptGet      = `echo "$DEBIAN_FRONTEND: apt-get $*"`
		sudo        = `[ "$1" = -n ] || { unset DEBIAN_FRONTEND; "$@"; }`
		byHand      = "apt-install.sh' redis-server python3"
	)
	type scripts = map[string]string
	for name, c := range map[string]struct {
		scripts   scripts
		says, not string
	}{
		"with sudo":           {scripts{"uname": linux, "id": user, "apt-get": aptGet, "sudo": sudo}, "noninteractive: apt-get install", "not installed"},
		"without sudo":        {scripts{"uname": linux, "id": user, "apt-get": aptGet}, byHand, "apt-get update"},
		"sudo that refuses":   {scripts{"uname": linux, "id": user, "apt-get": aptGet, "sudo": "exit 1"}, byHand, "apt-get update"},
		"without a network":   {scripts{"uname": linux, "id": "echo 0", "apt-get": "exit 100"}, "apt-get has failed", "sudo"},
		"another Linux":       {scripts{"uname": linux}, "only the simulation can run", "apt-install.sh"},
		"macOS":               {scripts{"uname": "echo Darwin"}, "brew install redis python3\n", "libfaketime"},
		"macOS with a Valkey": {scripts{"uname": "echo Darwin", "valkey-server": ""}, "brew install python3\n", "simulation"},
	} {
		t.Run(name, func(t *testing.T) {
			out, err := runOn(t, machine(t, c.scripts), "deps.sh")
			if err != nil || !strings.Contains(out, c.says) || strings.Contains(out, c.not) {
				t.Errorf("%v; expected %q without %q:\n%s", err, c.says, c.not, out)
			}
		})
	}
	if out, err := runOn(t, machine(t, scripts{"uname": linux}), "deps.sh", "test"); err == nil {
		t.Errorf("make test-all goes on without its programs:\n%s", out)
	}
	out, err := runOn(t, machine(t, scripts{"uname": "echo Darwin", "id": "echo 0", "apt-get": aptGet}), "deps.sh", "report")
	if err != nil || out != "not run: the tests that need redis-server python3 (make deps)\n" {
		t.Errorf("the end of make test: %v\n%s", err, out)
	}
	if out, err := runOn(t, machine(t, scripts{"uname": linux, "id": "echo 0", "apt-get": "exit 130"}), "deps.sh"); err == nil {
		t.Errorf("the set-up goes on after Ctrl-C:\n%s", out)
	}
}

// The folder of Python often has another Go, which must not hide the user's.
func TestMakeKeepsTheOrderOfPATH(t *testing.T) {
	own := machine(t, map[string]string{"go": "echo own Go"})
	system := machine(t, map[string]string{"go": "echo older Go", "python3": `dirname "$0"`})
	cmd := exec.Command("make", "-s", "-C", repo.Root, "names")
	cmd.Env = []string{"PATH=" + own + ":" + system + ":" + os.Getenv("PATH")}
	if out, err := cmd.Output(); err != nil || string(out) != "own Go\n" {
		t.Errorf("%v: %s", err, out)
	}
}

// This apt-get does what the scripts of a package do, in the PATH that it was given for dpkg.
func TestInstallationEnablesNoService(t *testing.T) {
	const echo = `echo "${0##*/} $*"`
	dir := machine(t, map[string]string{
		"deb-systemd-helper": echo, "update-rc.d": echo, "deb-systemd-invoke": echo, "invoke-rc.d": echo, "pg_createcluster": echo,
		"apt-get": `[ "$1" = install ] || exit 0
			for word; do case $word in DPkg::Path=*) first=${word#*=}; PATH=${first%%:*}:$PATH ;; esac; done
			deb-systemd-helper --quiet was-enabled a.service; deb-systemd-helper enable a.service; update-rc.d a defaults
			deb-systemd-invoke start a.service; invoke-rc.d a start; pg_createcluster 15 main`,
	})
	const want = "deb-systemd-helper --quiet was-enabled a.service\ndeb-systemd-helper update-state a.service\nupdate-rc.d a defaults-disabled\n"
	if out, err := runOn(t, dir, "apt-install.sh", "a"); err != nil || out != want {
		t.Errorf("%v:\n%s", err, out)
	}
}

// apt-get remove leaves the links of a service. A package that is only upgraded must keep its service.
func TestInstallationDisablesTheServiceOfARemovedPackage(t *testing.T) {
	const echo = `echo "$*"`
	dir := machine(t, map[string]string{
		"deb-systemd-helper": echo, "update-rc.d": echo, "dpkg-query": "echo config-files other; echo config-files old; echo installed used",
		"apt-get": `[ "$1" = install ] || exit 0
			for word; do case $word in DPkg::Path=*) first=${word#*=}; PATH=${first%%:*}:$PATH ;; esac; done
			for name in old used; do
				export DPKG_MAINTSCRIPT_PACKAGE=$name
				update-rc.d $name defaults 19; deb-systemd-helper was-enabled $name
			done`,
	})
	const want = "old defaults-disabled 19\nold disable\ndisable old\nwas-enabled old\nused defaults-disabled 19\nwas-enabled used\n"
	if out, err := runOn(t, dir, "apt-install.sh", "old"); err != nil || out != want {
		t.Errorf("%v:\n%s", err, out)
	}
}

// This dpkg and apt-get keep the state of redis-server in a file. Like the real ones, apt-get refuses to work after
// an interrupted dpkg, and the script of the package enables its service.
func TestSetUpRepairsAnInterruptedInstallation(t *testing.T) {
	const configure = `deb-systemd-helper enable redis-server.service; invoke-rc.d redis-server start; echo installed >state`
	for _, state := range []string{"half-installed", "unpacked", "half-configured"} {
		dir := machine(t, map[string]string{
			"uname": "echo Darwin", "id": "echo 0", "python3": "", "redis-server": "", // Darwin needs no further packages
			"deb-systemd-helper": `echo "service: $1"`, "invoke-rc.d": "echo service: start", "interrupted": "",
			"dpkg-query": `read -r state <state; case $* in *python3) echo installed ;; *redis-server) echo $state ;; *) echo $state redis-server ;; esac`,
			"dpkg":       `rm interrupted; read -r state <state; [ $state != half-installed ] || exit 1; ` + configure,
			"apt-get": `[ "$1" = install ] || exit 0
				[ ! -e interrupted ] || { echo "dpkg was interrupted"; exit 100; }
				for word; do case $word in DPkg::Path=*) first=${word#*=}; PATH=${first%%:*}:$PATH ;; esac; done
				case $* in *--reinstall*redis-server) ` + configure + ` ;; esac`,
		})
		if err := os.WriteFile(filepath.Join(dir, "state"), []byte(state+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		out, err := runOn(t, dir, "deps.sh")
		now, _ := os.ReadFile(filepath.Join(dir, "state"))
		if err != nil || string(now) != "installed\n" || strings.Count(out, "service: ") != 1 || !strings.Contains(out, "service: update-state") {
			t.Errorf("%s: %v, and the package is %s%s", state, err, now, out)
		}
		if out, err := runOn(t, dir, "deps.sh"); err != nil || out != "" {
			t.Errorf("%s: the third call: %v\n%s", state, err, out)
		}
	}
}

// In a container job, ~ is not the home folder of the user, which Maven uses.
func TestOwnWorkflowCachesTheFolderOfMaven(t *testing.T) {
	if text, err := os.ReadFile(repo.Path(".github/workflows/ci.yml")); !strings.Contains(string(text), " /root/.m2/repository\n") {
		t.Errorf("%v:\n%s", err, text)
	}
}

func TestSimulationStandsInForRedis(t *testing.T) {
	const chaos = `[ "$1" = doctor ] || echo "ran $*"; `
	out, err := runOn(t, machine(t, map[string]string{"chaos": chaos + `[ "$1" != doctor ]`}), "on-this-machine.sh", "versus")
	first, _, _ := strings.Cut(out, "\n")
	if err != nil || !strings.Contains(first, "simulation") || !strings.HasSuffix(out, "ran versus --on sim\n") {
		t.Errorf("without Redis: %v:\n%s", err, out)
	}
	out, err = runOn(t, machine(t, map[string]string{"chaos": chaos}), "on-this-machine.sh", "versus")
	if err != nil || out != "./chaos versus\nran versus\n" {
		t.Errorf("with Redis: %v:\n%s", err, out)
	}
}

func TestMakeChaosHasTheExitCodeOfItsCommand(t *testing.T) {
	dir := machine(t, map[string]string{"chaos": `[ "$1" != hammer ] || exit 2`})
	if out, err := runOn(t, dir, "on-this-machine.sh", "hammer"); err == nil || err.Error() != "exit status 2" {
		t.Errorf("%v:\n%s", err, out)
	}
}
