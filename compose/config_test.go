package compose

import (
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/types"

	"lockchaos/internal/cluster/remote"
)

// load loads Compose files with the library of Compose, which also validates them.
func load(t *testing.T, files []string, env ...string) *types.Project {
	t.Helper()
	options, err := cli.NewProjectOptions(files, cli.WithEnv(env), cli.WithEnvFiles(), cli.WithDotEnv, cli.WithProfiles([]string{"*"}))
	if err != nil {
		t.Fatal(err)
	}
	project, err := options.LoadProject(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return project
}

func read(t *testing.T) *types.Project { return load(t, []string{"compose.yaml"}) }

// Each node of cluster.yaml is an agent of the stack, and the runner waits for it.
func TestClusterFile(t *testing.T) {
	m, err := remote.ReadMembers("cluster.yaml")
	if err != nil {
		t.Fatal(err)
	}
	f := read(t)
	waits := f.Services["chaos"].DependsOn
	for _, n := range m.Nodes {
		words := f.Services[n.Name].Command
		if len(words) == 0 || words[0] != "node" || n.Agent != n.Name+":7400" {
			t.Errorf("%s: %s is no agent of the stack: %v", n.Name, n.Agent, words)
		}
		if waits[n.Name].Condition != types.ServiceConditionHealthy {
			t.Errorf("the runner does not wait for %s", n.Name)
		}
		if nets := slices.Collect(maps.Keys(f.Services[n.Name].Networks)); !slices.Equal(nets, []string{"nodes"}) || !f.Networks["nodes"].Internal {
			t.Errorf("%s is in the networks %v, expected only the internal one", n.Name, nets)
		}
	}
	if len(m.Nodes) != 14 || len(waits) != len(m.Nodes) {
		t.Errorf("%d nodes, and the runner waits for %d; expected 14", len(m.Nodes), len(waits))
	}
}

// Only the service "page" publishes a port, on the loopback address. This service starts only with its
// profile. No service has environment variables, and every image has a version.
func TestComposeFile(t *testing.T) {
	for name, s := range read(t).Services {
		if len(s.Environment) > 0 {
			t.Errorf("%s has an environment, which docker inspect shows: %v", name, s.Environment)
		}
		if name == "page" {
			if len(s.Ports) != 1 || s.Ports[0].HostIP != "127.0.0.1" || len(s.Profiles) != 1 {
				t.Errorf("page: ports %v, profiles %v", s.Ports, s.Profiles)
			}
		} else if len(s.Ports) > 0 {
			t.Errorf("%s publishes %v", name, s.Ports)
		}
	}
	tags := regexp.MustCompile(`(?m)^(?:ARG \w+_IMAGE=|.*_IMAGE:-)([a-z]+)(?::([\w.-]+))?`)
	for _, name := range []string{"Dockerfile", "compose.yaml"} {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		found := tags.FindAllStringSubmatch(string(b), -1)
		if len(found) < 2 {
			t.Errorf("%s: images %v, expected two or more", name, found)
		}
		for _, m := range found {
			if m[2] == "" || strings.HasPrefix(m[2], "latest") {
				t.Errorf("%s: the image %s has no version: %q", name, m[1], m[2])
			}
		}
	}
}

// Every installed version of Compose accepts the file.
func TestConfig(t *testing.T) {
	needDocker(t)
	found := 0
	for _, c := range [][]string{{"docker", "compose"}, {"docker-compose"}} {
		if exec.Command(c[0], append(c[1:], "version")...).Run() != nil {
			continue
		}
		found++
		cmd := exec.Command(c[0], append(c[1:], "-f", "compose.yaml", "-f", "testdata/test.yaml", "config")...)
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "/lockchaos/scenarios") {
			t.Errorf("%s config: %v\n%s", strings.Join(c, " "), err, out)
		}
	}
	if found == 0 {
		t.Error("there is no Compose (apt-get install docker-compose)")
	}
}
