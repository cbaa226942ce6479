package repo_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"lockchaos/internal/cluster/local"
	"lockchaos/internal/testkit/repo"
)

// needs lists the other packages to which a Debian package refers.
type needs struct{ Dependencies, Recommends, Suggests []string }

// The Debian package depends on all programs that chaos needs, and at least suggests the other
// programs that "chaos doctor" looks for. All files that the packages and the image refer to exist.
func TestConfig(t *testing.T) {
	b, err := os.ReadFile(repo.Path(".goreleaser.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var c struct {
		Archives []struct{ Files []string }
		NFPMs    []struct {
			Contents  []struct{ Src string }
			Overrides map[string]needs
		}
		Dockers []struct {
			Dockerfile string
			Files      []string `yaml:"extra_files"`
		}
	}
	if err := yaml.Unmarshal(b, &c); err != nil {
		t.Fatal(err)
	}
	deb := c.NFPMs[0].Overrides["deb"]
	for _, p := range local.Inventory(t.Context()) {
		command, _, _ := strings.Cut(strings.Replace(p.Get, "scripts/apt-install.sh ", "apt-get install ", 1), "#")
		packages, debian := strings.CutPrefix(command, "apt-get install ")
		if !debian {
			continue // no Debian package has this program
		}
		for name := range strings.FieldsSeq(packages) {
			if list := deb.Dependencies; !slices.Contains(list, name) && (p.Needed || !slices.Contains(slices.Concat(deb.Recommends, deb.Suggests), name)) {
				t.Errorf("the Debian package does not bring %s: %+v", name, deb)
			}
		}
	}
	files := slices.Concat(c.Archives[0].Files, c.Dockers[0].Files, []string{c.Dockers[0].Dockerfile})
	for _, f := range c.NFPMs[0].Contents {
		files = append(files, f.Src)
	}
	for _, f := range files {
		if found, err := filepath.Glob(filepath.Join(repo.Root, f)); len(found) == 0 {
			t.Errorf("no file %s (%v)", f, err)
		}
	}
}
