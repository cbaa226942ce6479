package toolchain

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/testkit/testtier"
)

func write(t *testing.T, path, text string) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
}

// install installs a package with an empty host, and returns the folder and the error as text.
func install(t *testing.T, tools Toolchain, name string) (dir, problem string) {
	dir = t.TempDir()
	p := Project{Main: "host", Packages: []Package{{name, "1.0.0"}}}
	for file, text := range tools.BuildFiles(p) {
		write(t, filepath.Join(dir, file), string(text))
	}
	_, err := tools.Install(t.Context(), Folder{Path: dir, Log: io.Discard}, p)
	return dir, fmt.Sprint(err)
}

func wantAll(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("no %q in: %s", part, got)
		}
	}
}

// closedMirror returns the address of a registry that asks for a login.
func closedMirror(t *testing.T) string {
	mirror := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) }))
	t.Cleanup(mirror.Close)
	return mirror.URL + "/"
}

func TestMavenKeepsTheStatusOfAMirror(t *testing.T) {
	testtier.In(t, testtier.Languages)
	home := t.TempDir()
	write(t, filepath.Join(home, ".m2/settings.xml"),
		"<settings><mirrors><mirror><id>firm</id><mirrorOf>*</mirrorOf><url>"+closedMirror(t)+"</url></mirror></mirrors></settings>")
	t.Setenv("MAVEN_OPTS", "-Duser.home="+home)
	t.Setenv("MAVEN_ARGS", "")
	t.Setenv("MAVEN_SKIP_RC", "1")
	_, problem := install(t, maven, "org.acme:locks")
	wantAll(t, problem, " 401", "Check its login in ~/.m2/settings.xml")
}

func TestNPMUsesTheSettingsOfTheProject(t *testing.T) {
	testtier.In(t, testtier.Languages)
	project := t.TempDir()
	write(t, filepath.Join(project, "package.json"), "{}")
	write(t, filepath.Join(project, ".npmrc"), "@acme:registry="+closedMirror(t))
	write(t, filepath.Join(project, "src/job.js"), "")
	t.Chdir(filepath.Join(project, "src"))
	t.Setenv("npm_config_registry", "http://127.0.0.1:1/")
	t.Setenv("npm_config_fetch_retries", "0")
	dir, problem := install(t, npm, "@acme/locks")
	wantAll(t, problem, "401", "Check its login in "+filepath.Join(project, ".npmrc"))
	if _, err := os.Lstat(filepath.Join(dir, ".npmrc")); err == nil {
		t.Error("the settings stay in the cache")
	}
}

func TestRemediesOfPython(t *testing.T) {
	for _, c := range []struct{ call, output, want string }{
		{"*pip?--version", "No module named pip", "python3 -m ensurepip"},
		{"*install*", "ERROR: Ignored the following versions: 0.9 Requires-Python >=3.9; 1.0.0 Requires-Python >=3.10", "locks 1.0.0 needs Python >=3.10. Put"},
		{"*install*", "ERROR: Ignored the following versions: 21.0.0 Requires-Python >=3.10", "Check that this version exists"},
		{"-E*", "ModuleNotFoundError: No module named 'distutils'", "needs Python 3.11 or earlier"},
		{"-E*", "AttributeError: no LockError", "our adapter does not support this version"},
		{"-E*", "SyntaxError: invalid syntax", "Put such a python3 first in PATH"},
	} {
		bin := t.TempDir()
		write(t, filepath.Join(bin, "python3"), fmt.Sprintf("#!/bin/sh\ncase \"$*\" in -c*) echo $0;; %s) echo %q; exit 1;; esac\n", c.call, c.output))
		t.Setenv("PATH", bin)
		_, problem := install(t, pip, "locks")
		wantAll(t, problem, c.want)
	}
}

func TestMissingRuntimeIsNamed(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for ecosystem, want := range map[string]string{"Maven": "Java", "npm": "Node.js", "PyPI": "Python", "Go": "Go"} {
		if got := fmt.Sprint(For(ecosystem).Check(t.Context())); !strings.HasPrefix(got, "it needs "+want+" (") {
			t.Errorf("%s: %s", ecosystem, got)
		}
	}
}

func TestErrorOfJavacNamesTheSymbol(t *testing.T) {
	const output = `Host.java:9: error: cannot find symbol
		config.setCodec(1);
		      ^
  symbol:   method setCodec(int)
  location: variable config of type Config
1 error
`
	if got := cause(output, nil); !strings.HasPrefix(got, "Host.java:9: error: cannot find the method setCodec(int)") {
		t.Error(got)
	}
}
