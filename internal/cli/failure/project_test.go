package failure

import (
	"crypto/ed25519"
	"crypto/x509"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/cli/git"
	"lockchaos/internal/text/input"
)

// folderWith writes files into a new folder. A text that begins with -> makes a link.
func folderWith(t *testing.T, files map[string]string) string {
	dir, err := input.RealPath(t.TempDir())
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err == nil {
			err = os.MkdirAll(filepath.Dir(file), 0o755)
		}
		if target, isLink := strings.CutPrefix(text, "->"); err == nil && isLink {
			err = os.Symlink(target, file)
		} else if err == nil {
			err = os.WriteFile(file, []byte(text), 0o644)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestIncludeNeverPacksHiddenFilesOrKeys(t *testing.T) {
	der, _ := x509.MarshalPKCS8PrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	never := map[string]string{
		".env": "", "app/.aws/credentials": "", "app/tls.key": "", "app/key.der": string(der),
		"app/id": "-----BEGIN OPENSSH PRIVATE KEY-----", "app/keys.py": `K = "-----BEGIN RSA PRIVATE KEY-----\n"`, "app/jwk.json": `{"kty": "EC", "d": "x"}`,
		"app/to-hidden": "->../.env", "app/into-hidden": "->.aws/credentials", "app/to-key": "->tls.key", "app/to-folder": "->.aws",
		"app/to-outside": "->" + filepath.Join(folderWith(t, map[string]string{"a": ""}), "a"),
	}
	files := map[string]string{
		"app/lock.py": "", "app/same.py": "->lock.py", "app/loop": "->..", "node_modules/a.js": "", "venv/pyvenv.cfg": "",
		"out/1/result.json": `{"format": "lockchaos-result"}`, "old.zip": "",
	}
	maps.Copy(files, never)
	dir := folderWith(t, files)
	t.Chdir(dir)
	include := func(name string) (*included, error) {
		in := &included{project: &project{root: dir, folder: dir}, files: map[string]content{}}
		return in, in.addAll([]string{name})
	}
	in, err := include(".")
	if got := slices.Sorted(maps.Keys(in.files)); err != nil || !slices.Equal(got, []string{"host/app/lock.py", "host/app/same.py"}) {
		t.Errorf("got %q, %v", got, err)
	}
	if !slices.Contains(in.skipped, "app/id: it may hold a private key") {
		t.Errorf("it names only %q", in.skipped)
	}
	for _, name := range append(slices.Collect(maps.Keys(never)), "app/.aws", "app/to-folder/credentials") {
		if in, err := include(name); err == nil || !strings.Contains(err.Error(), name+": it is never packed, because") || len(in.files) > 0 {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestRestoreChoosesTheCode(t *testing.T) {
	dir := folderWith(t, map[string]string{"sub/a.py": "broken", ".gitattributes": "* export-ignore\n"})
	t.Chdir(dir)
	script := "git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm a && echo own >sub/settings.py"
	if out, err := exec.Command("sh", "-c", script).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	commit, _ := git.Head()
	if err := os.WriteFile("sub/a.py", []byte("fixed"), 0o644); err != nil {
		t.Fatal(err)
	}
	missing := strings.Repeat("1", 40)
	for _, c := range []struct {
		x      index
		use    Use
		packed string
		want   string
	}{
		{index{Commit: commit}, Repeat, "", "broken"},
		{index{Commit: commit}, ControlOfItself, "", "broken"},
		{index{Commit: commit, Dirty: true}, Repeat, "", "fixed"},
		{index{Commit: commit, Dirty: true}, ControlOfItself, "packed", "packed"},
		{index{Commit: missing}, Repeat, "", "git fetch origin " + missing},
		{index{Commit: missing, Dirty: true}, ControlOfItself, "", "--include=.."},
	} {
		c.x.Folder = "sub"
		o := &Opened{Host: t.TempDir(), index: c.x, lock: lock{Command: []string{"python3", "a.py"}}, packed: map[string]content{}}
		if c.packed != "" {
			o.packed["sub/a.py"], o.HostFiles = content{data: []byte(c.packed)}, []Entry{{Name: "sub/a.py"}}
		}
		folder, _, err := o.Restore(t.Context(), c.use)
		if err != nil {
			if !strings.Contains(err.Error(), c.want) {
				t.Errorf("%+v: %v", c, err)
			}
			continue
		}
		if code, _ := os.ReadFile(filepath.Join(folder, "a.py")); string(code) != c.want || !input.IsFile(filepath.Join(folder, "settings.py")) {
			t.Errorf("%+v: got %q in %s", c, code, folder)
		}
	}
	if status, _ := exec.Command("git", "status", "--porcelain").Output(); string(status) != " M sub/a.py\n?? sub/settings.py\n" {
		t.Errorf("the clone has changed:\n%s", status)
	}
}

func TestAnIndexIsOnlyData(t *testing.T) {
	for _, field := range []string{`"go_build": {"program": "../host"}`, `"commit": "--output=x"`, `"commit": "HEAD"`, `"folder": "../x"`} {
		x := `{"format": "lockchaos-failure", "version": 2, ` + field + `}`
		if err := checkIndex(map[string]content{indexFile: {data: []byte(x)}}); err == nil {
			t.Errorf("a file may have %s", field)
		}
	}
}

func TestFailedGoBuildNamesWithheldFiles(t *testing.T) {
	o := &Opened{Host: folderWith(t, map[string]string{"own.go": ""}), index: index{GoBuild: &goBuild{Program: "gone/host"}, LeftOut: []string{"config.go", "own.go"}}}
	if err := o.Build(t.Context(), io.Discard); err == nil || !strings.Contains(err.Error(), `"config.go"`) || strings.Contains(err.Error(), "own.go") {
		t.Error(err)
	}
}

// A stranger's file reaches nothing outside its folder, and the receiver sees each link.
func TestBorrowingStaysInTheFolder(t *testing.T) {
	dir := folderWith(t, map[string]string{"above": "", "mine/settings.py": "mine", "mine/a.py": "mine", "mine/node_modules/x": ""})
	t.Chdir(filepath.Join(dir, "mine"))
	t.Setenv("PYTHONPATH", "")
	o := &Opened{Host: t.TempDir(), packed: map[string]content{"a.py": {data: []byte("theirs")}}, index: index{
		LeftOut: []string{"../above", filepath.Join(dir, "above"), "a.py", "settings.py", "node_modules/x"}, PythonPath: []string{"..", "/tmp", "a:/tmp"},
	}}
	if err := o.unpack(t.Context(), ""); err != nil {
		t.Fatal(err)
	}
	o.SetEnvironment()
	packed, _ := os.ReadFile(filepath.Join(o.Host, "a.py"))
	if len(o.HostFiles) != 2 || !strings.Contains(List(o.HostFiles), "your "+dir+"/mine/settings.py") || string(packed) != "theirs" || os.Getenv("PYTHONPATH") != "" {
		t.Errorf("a.py has %q, PYTHONPATH is %q, and the list is\n%s", packed, os.Getenv("PYTHONPATH"), List(o.HostFiles))
	}
}
