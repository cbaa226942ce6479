package cli

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// Each runtime searches the example lock of its kit. With a server, the lock is that of Python.
func TestRuntimesKeepTheClock(t *testing.T) {
	testtier.In(t, testtier.Runtimes)
	const node, java, python = "node my_lock.cjs", "java -cp . MyLock", "python3 my_lock.py"
	for _, r := range []struct{ packages, kit, lock, server string }{
		{"nodejs=20", "node", node, ""},
		{"nodejs=22", "node", node, ""},
		{"nodejs=24", "node", node, ""},
		{"openjdk=17", "java", java, ""},
		{"openjdk=21", "java", java, ""},
		{"openjdk=25", "java", java, ""},
		{"python=3.11", "python", python, ""},
		{"python=3.14", "python", python, ""},
		{"redis-server=8", "python", python, "redis-server"},
		{"valkey-server=9", "python", python, "valkey-server"},
		{"postgresql=18 psycopg2", "python", python, "postgres"},
	} {
		packages := strings.Fields(r.packages)
		name := strings.Replace(packages[0], "=", "-", 1)
		t.Run(name, func(t *testing.T) {
			bin := fromCondaForge(t, name, packages)
			u := user{t, t.TempDir(), []string{"PATH=" + bin + ":" + os.Getenv("PATH")}}
			var nodes []string
			switch r.server {
			case "":
			case "postgres":
				nodes = []string{"--nodes", "postgres"}
				u.env = append(u.env, "LOCKCHAOS_POSTGRES_BIN="+bin)
			default:
				u.env = append(u.env, "LOCKCHAOS_REDIS_SERVER="+filepath.Join(bin, r.server))
			}
			u.chaos(append([]string{"init", r.kit}, nodes...)...).expect(t, results.ExitExpected)
			if r.kit == "java" {
				mustRun(t, u.dir, filepath.Join(bin, "javac"), "Hostkit.java", "MyLock.java")
			}
			const only = "contention,dead-holder,lost-reply,overrun,clock-ahead"
			search := u.chaos(append([]string{"explore", "--lock", r.lock, "--clock", "virtual", "--only", only, "--results", "found"}, nodes...)...)
			admitPostgres(t, search.tmp)
			search.expect(t, results.ExitExpected, "no bug found", "moved the clock forward")
			t.Log(search.out.String())
			if strings.Contains(search.out.String(), "Repeated ") {
				t.Error("a schedule has left the clock, or had to run again")
			}
		})
	}
}

// fromCondaForge installs packages unless they are there, and returns the folder of their programs.
func fromCondaForge(t *testing.T, name string, packages []string) string {
	prefix := filepath.Join(cmp.Or(testtier.Runtimes.Setting("RUNTIMES"), t.TempDir()), name)
	done := filepath.Join(prefix, "installed")
	if _, err := os.Stat(done); err != nil {
		mustRun(t, "", "micromamba", append([]string{"create", "--yes", "--quiet", "--prefix", prefix, "--override-channels", "--channel", "conda-forge"}, packages...)...)
		write(t, done, "")
	}
	return filepath.Join(prefix, "bin")
}

func mustRun(t *testing.T, dir, program string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}
