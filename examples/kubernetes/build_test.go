// Package kubernetes checks the manifests without a cluster. Kustomize must build them, the types
// and the schema of the API must accept them, and everything that they refer to must exist.
package kubernetes

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// builds lists all kustomizations that can be applied. needs is the kustomization that must be
// applied first.
var builds = []struct {
	dir   string
	needs string
}{
	{"storage", ""},
	{"storage-shared", ""},
	{"base", "storage"},
	{"overlays/suite", "storage"},
	{"overlays/nightly", "storage"},
	{"overlays/sim-sweep", "storage-shared"},
	{"overlays/sim-suite", "storage-shared"},
	{"overlays/sim-hammer", "storage-shared"},
	{"overlays/merge", "storage-shared"},
	{"overlays/serve", "storage"},
}

// secret is a placeholder for the token, which is not in the repository.
const secret = "not-a-token-of-anybody\n"

// TestAllBuilt finds kustomizations that are missing from builds. No other test would check them.
func TestAllBuilt(t *testing.T) {
	listed := map[string]bool{"components/app": true, "components/node": true} // other kustomizations include these two
	for _, b := range builds {
		listed[b.dir] = true
	}
	for path := range manifests(t) {
		if dir, file := filepath.Split(path); file == "kustomization.yaml" && !listed[filepath.Clean(dir)] {
			t.Errorf("%s is not in the list of builds", path)
		}
	}
}

// TestManifests checks all manifests without changes.
func TestManifests(t *testing.T) {
	for _, b := range builds {
		t.Run(b.dir, func(t *testing.T) {
			files := manifests(t)
			for _, problem := range problems(files, b.dir, b.needs) {
				t.Error(problem)
			}
		})
	}
}

// problems builds a kustomization, and also the kustomization that must be applied first. It
// returns all problems.
func problems(files map[string]string, dir, needs string) []string {
	objects, err := build(files, dir)
	if err != nil {
		return []string{err.Error()}
	}
	var before []*object
	if needs != "" {
		if before, err = build(files, needs); err != nil {
			return []string{err.Error()}
		}
	}
	all := decoded(objects)
	s, more := newSet(objects, before)
	all = append(all, more...)
	if len(all) > 0 {
		return all // the rules need decoded objects
	}
	for _, rule := range rules {
		all = append(all, rule(s)...)
	}
	return all
}

// manifests returns the content of all files that kustomize may read, by path.
func manifests(t testing.TB) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS("."), ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || filepath.Ext(path) != ".yaml" {
			return err
		}
		b, err := os.ReadFile(path)
		files[path] = string(b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	files["base/token"] = secret
	return files
}

// build runs "kubectl kustomize DIR" in memory.
func build(files map[string]string, dir string) ([]*object, error) {
	disk := filesys.MakeFsInMemory()
	for path, text := range files {
		if err := disk.WriteFile("/"+path, []byte(text)); err != nil {
			return nil, err
		}
	}
	built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(disk, "/"+dir)
	if err != nil {
		return nil, err
	}
	var all []*object
	for _, r := range built.Resources() {
		text, err := r.AsYAML()
		if err != nil {
			return nil, err
		}
		all = append(all, &object{group: r.GetApiVersion(), kind: r.GetKind(), name: r.GetName(), yaml: text})
	}
	return all, nil
}

// Without a token the build fails, and the error names the missing file.
func TestNoToken(t *testing.T) {
	files := manifests(t)
	delete(files, "base/token")
	if _, err := build(files, "overlays/suite"); err == nil || !strings.Contains(err.Error(), "base/token") {
		t.Errorf("without base/token: %v", err)
	}
}

// The token must be ignored by git, so that "git add --all" does not add it.
func TestTokenIgnored(t *testing.T) {
	b, err := os.ReadFile(".gitignore")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains("\n"+string(b), "\n/base/token\n") {
		t.Errorf(".gitignore does not name /base/token:\n%s", b)
	}
}
