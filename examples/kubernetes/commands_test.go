package kubernetes

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// usedFlags returns the commands and flags of all command lines in the manifests, for example "run"
// and "run --on".
func usedFlags(t *testing.T) map[string]bool {
	t.Helper()
	all := map[string]bool{}
	for _, b := range builds {
		s := setOf(t, manifests(t), b.dir)
		for _, p := range s.pods {
			for _, c := range p.containers() {
				for _, line := range commands(c) {
					for _, u := range flagsIn(line) {
						all[u] = true
					}
				}
			}
		}
	}
	return all
}

var chaosCall = regexp.MustCompile(`\bchaos ([a-z]+)( [^;\n]*)`)

// flagsIn returns the commands and flags in a command line. A line that does not start with a
// program contains only the arguments of chaos.
func flagsIn(line []string) []string {
	switch {
	case len(line) == 0:
		return nil
	case line[0] == "sh":
		var all []string
		for _, m := range chaosCall.FindAllStringSubmatch(line[len(line)-1], -1) {
			all = append(all, flagsIn(append([]string{m[1]}, strings.Fields(m[2])...))...)
		}
		return all
	case line[0] == "chaos":
		return flagsIn(line[1:])
	}
	all := []string{line[0]}
	for _, arg := range line[1:] {
		if strings.HasPrefix(arg, "--") {
			name, _, _ := strings.Cut(arg, "=")
			all = append(all, line[0]+" "+name)
		}
	}
	return all
}

func program(t *testing.T) string {
	t.Helper()
	chaos := os.Getenv("LOCKCHAOS_TEST_PROGRAM") // scripts/test-tier.sh has built it
	if chaos == "" {
		chaos = filepath.Join(t.TempDir(), "chaos")
		if out, err := exec.Command("go", "build", "-C", "../..", "-o", chaos, "./cmd/chaos").CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	return chaos
}

// TestCommands checks the commands and flags in the manifests against the help of the program.
func TestCommands(t *testing.T) {
	chaos := program(t)
	help := map[string]string{}
	all := usedFlags(t)
	for _, must := range []string{"node --listen", "node --check", "run --shard", "run --on", "merge", "serve --addr"} {
		if !all[must] {
			t.Errorf("the manifests do not seem to use %q: does this test read them correctly?", must)
		}
	}
	for u := range all {
		name, flag, _ := strings.Cut(u, " ")
		if _, asked := help[name]; !asked {
			out, _ := exec.Command(chaos, name, "--help").CombinedOutput() // ignore the error: documents checks the text
			help[name] = string(out)
		}
		if !documents(help[name], name, flag) {
			t.Errorf("the manifests use chaos %s, which does not exist", u)
		}
	}
}

// documents reports whether a help text belongs to a command and lists a flag. For an unknown
// command, chaos prints the general help instead.
func documents(help, command, flag string) bool {
	return regexp.MustCompile(`(?m)^\s+chaos `+command+`\b`).MatchString(help) &&
		(flag == "" || regexp.MustCompile(`(?m)^\s+(-\w, )?`+flag+`\b`).MatchString(help))
}

func TestKnows(t *testing.T) {
	const help = "Usage:\n  chaos run [suite] [flags]\n\nFlags:\n      --on string   the world\n"
	for _, x := range []struct {
		command, flag string
		want          bool
	}{{"run", "", true}, {"run", "--on", true}, {"run", "--only", false}, {"run", "--o", false}, {"node", "", false}, {"node", "--on", false}} {
		if got := documents(help, x.command, x.flag); got != x.want {
			t.Errorf("%s %s: %v", x.command, x.flag, got)
		}
	}
}

// The manifests run only suites and scenarios that exist.
func TestRuns(t *testing.T) {
	found := 0
	for _, b := range builds {
		s := setOf(t, manifests(t), b.dir)
		for _, p := range s.pods {
			for _, c := range p.containers() {
				if len(c.Args) < 2 || c.Args[0] != "run" {
					continue
				}
				found++
				mounted := exists(filepath.Join(b.dir, strings.TrimPrefix(c.Args[1], "/etc/chaos/suite/")))
				if !mounted && !exists("../../internal/engine/scenario/suites/"+c.Args[1]+".yaml") && !exists("../../internal/engine/scenario/scenarios/"+c.Args[1]+".yaml") {
					t.Errorf("%s: no suite or scenario %s", p.in(c), c.Args[1])
				}
			}
		}
	}
	if found != 4 {
		t.Errorf("%d containers run something, expected those of suite, nightly, sim-sweep and sim-suite", found)
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// The Jobs for the suite and for the nightly run are in two files. They may differ only in the
// suite that they run.
func TestRunnersAgree(t *testing.T) {
	of := func(file, from, indent string) string {
		text := manifests(t)[file]
		_, after, ok := strings.Cut(text, from)
		if !ok {
			t.Fatalf("%s has no %q", file, from)
		}
		return strings.ReplaceAll(after, "\n"+indent, "\n")
	}
	suite := of("overlays/suite/job.yaml", "\n  podFailurePolicy:", "  ")
	nightly := of("overlays/nightly/cronjob.yaml", "\n      podFailurePolicy:", "      ")
	if got := strings.Replace(nightly, "[run, full,", "[run, default,", 1); got != suite {
		t.Errorf("the runner of nightly is\n%s\nand that of suite\n%s", got, suite)
	}
}
