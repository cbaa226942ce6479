package failure

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/testtier"
)

func TestGoPackagesOfTheProject(t *testing.T) {
	const code = "\nfunc F() {}"
	dir := project(t, map[string]string{
		"repo/.git/HEAD":              "",
		"repo/shop/go.mod":            "module shop\nreplace lib => ../lib\nreplace far => ../../far",
		"repo/shop/go.sum":            "",
		"repo/shop/host/main.go":      `package main; import ("fmt"; l "shop/lock"; "lib/retry"; "far"; "shop/linked"; "shop/config")` + code,
		"repo/shop/lock/lock.go":      "package lock\n//go:embed release.lua data\nvar s embed.FS" + code,
		"repo/shop/lock/errors.go":    "package lock\nvar ErrBusy = errors.New(\"the lock is busy\")",
		"repo/shop/lock/os_darwin.go": "package lock" + code,
		"repo/shop/lock/lock_test.go": "package lock" + code,
		"repo/shop/lock/release.lua":  "redis.call('DEL', KEYS[1])",
		"repo/shop/lock/data/a.json":  "",
		"repo/shop/lock/data/.env":    "",
		"repo/shop/config/config.go":  "package config\nconst Vendor = `made-up-value`" + code,
		"repo/shop/unused/unused.go":  "package unused" + code,
		"repo/lib/go.mod":             "module lib",
		"repo/lib/retry/retry.go":     `package retry; import "lib/wait"` + code,
		"repo/lib/wait/wait.go":       "package wait" + code,
		"far/go.mod":                  "module far",
		"far/far.go":                  "package far" + code,
		"space/go.work":               "use ./a\nuse ./b",
		"space/a/go.mod":              "module a",
		"space/a/main.go":             `package main; import "b"` + code,
		"space/b/go.mod":              "module b",
		"space/b/b.go":                "package b" + code,
	})
	if err := os.Symlink(filepath.Join(dir, "far"), filepath.Join(dir, "repo/shop/linked")); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ in, main, files, left, foreign string }{
		{"repo/shop", "./host", "lib/go.mod lib/retry/retry.go lib/wait/wait.go shop/go.mod shop/go.sum shop/host/main.go " +
			"shop/lock/errors.go shop/lock/lock.go shop/lock/os_darwin.go shop/lock/release.lua", "config/config.go lock/data/a.json", "far shop/linked"},
		{"space/a", ".", "a/go.mod a/main.go b/b.go b/go.mod go.work", "", ""},
	} {
		t.Chdir(filepath.Join(dir, c.in))
		h, err := findHost(lock{Command: []string{"go", "run", c.main}}, ".", nil)
		if err != nil {
			t.Fatal(err)
		}
		if packed(h) != c.files || strings.Join(advised(h), " ") != c.left || strings.Join(h.foreign, " ") != c.foreign {
			t.Errorf("%s: packed %q, left out %q, outside %q", c.in, packed(h), advised(h), h.foreign)
		}
	}
}

func TestGoProgramTravelsAsSource(t *testing.T) {
	testtier.In(t, testtier.Main)
	const main = "package main\nfunc main() {}"
	for name, c := range map[string]struct {
		files                  map[string]string
		build, command, packed string
	}{
		"a package with tags": {
			map[string]string{"go.mod": "module shop\ngo 1.26\nreplace unused => /nowhere", "cmd/lock/main.go": "//go:build chaos\n\n" + main},
			"-tags chaos -o bin/host ./cmd/lock", "./cmd/lock/host", "cmd/lock/main.go go.mod",
		},
		"a kit without a module": {map[string]string{"bin/hostkit.go": main}, "-o bin/host bin/hostkit.go", "./bin/host", "bin/hostkit.go"},
		"unknown source":         {map[string]string{"x.go": main}, "-o bin/host x.go", "bin/host", "bin/host"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(project(t, c.files))
			if out, err := exec.Command("go", strings.Fields("build "+c.build)...).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			l := lock{Command: []string{"bin/host"}}
			h, err := findHost(l, ".", nil)
			if err != nil || packed(h) != c.packed || h.command[0] != c.command || !strings.HasPrefix(h.built.versions[0], "Go 1.") {
				t.Fatalf("%v: %+v", err, h)
			}
			o := &Opened{Host: t.TempDir(), index: h.index(nil), packed: map[string]content{}}
			for _, file := range h.files {
				data, _ := os.ReadFile(file)
				o.packed[h.relative(file)] = content{data: data}
				o.HostFiles = append(o.HostFiles, Entry{Name: h.relative(file)})
			}
			if err := o.UnpackHost(t.Context()); err != nil {
				t.Fatal(err)
			}
			if err := o.Build(t.Context(), io.Discard); err != nil || !isFile(filepath.Join(o.Host, c.command)) {
				t.Errorf("the replay has no program: %v", err)
			}
			if h, err := findHost(l, ".", l.Command); err != nil || packed(h) != "bin/host" || h.index(nil).GoBuild != nil {
				t.Errorf("with --include: %v: %+v", err, h)
			}
		})
	}
}

func TestGoModStaysValid(t *testing.T) {
	t.Setenv("HOME", "/home/someone")
	s := newScrubber(lock{}, &host{root: "/project"}, "", nil)
	const text = "require (\n\tauth v1.0.0\n)\nreplace far => /home/someone/far\n"
	if got := s.hostFile("go.mod", text); got != strings.Replace(text, "/someone", "", 1) {
		t.Error(got)
	}
}

func TestGoBuildStaysInItsFolder(t *testing.T) {
	x := `{"format": "lockchaos-failure", "version": 1, "go_build": {"program": "../host"}}`
	if err := checkIndex(map[string]content{indexFile: {data: []byte(x)}}); err == nil {
		t.Error("a file can choose any folder for its build")
	}
}

func TestFailedGoBuildNamesWithheldFiles(t *testing.T) {
	o := &Opened{Host: project(t, map[string]string{"own.go": ""}), index: index{GoBuild: &goBuild{Program: "gone/host"}, LeftOut: []string{"config.go", "own.go"}}}
	if err := o.Build(t.Context(), io.Discard); err == nil || !strings.Contains(err.Error(), `"config.go"`) || strings.Contains(err.Error(), "own.go") {
		t.Error(err)
	}
}
