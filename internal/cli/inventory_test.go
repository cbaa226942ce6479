package cli

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/engine/results"
)

// Bad input ends with exit code 64, and does not change the register.
func TestInventoryBadInput(t *testing.T) {
	dir := t.TempDir()
	register := filepath.Join(dir, "locks.yaml")
	const text = "- file: a.py\n  code: lock()\n  risks: none\n  purpose: speed\n"
	if err := os.WriteFile(register, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	legacy := t.TempDir()
	if err := os.WriteFile(filepath.Join(legacy, "a.py"), []byte("# caf\xe9\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	empty := filepath.Join(dir, "empty.yaml")
	if err := os.WriteFile(empty, []byte("\r\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for name, args := range map[string][]string{
		"no folder":                {filepath.Join(dir, "none")},
		"source in Windows-1252":   {legacy},
		"a file":                   {register},
		"format":                   {dir, "--format", "xml"},
		"register without folder":  {dir, "--register", filepath.Join(dir, "none", "locks.yaml")},
		"register is a folder":     {dir, "--register", dir},
		"purpose in the register":  {dir, "--register", register},
		"check without a register": {dir, "--check", "--register", filepath.Join(dir, "lokcs.yaml")},
		"check with an empty one":  {dir, "--check", "--register", empty},
		"output over the register": {dir, "--register", filepath.Join(dir, "new.yaml"), "-o", filepath.Join(dir, "new.yaml")},
	} {
		cmd := inventoryCommand()
		cmd.SetArgs(args)
		cmd.SetOut(io.Discard)
		cmd.SetErr(io.Discard)
		err := cmd.ExecuteContext(t.Context())
		if e, ok := err.(*exit.Error); !ok || e.Code != results.ExitUsage {
			t.Errorf("%s: %v", name, err)
		}
	}
	if b, _ := os.ReadFile(register); string(b) != text {
		t.Errorf("the register has changed:\n%s", b)
	}
}

func TestSARIFPathsStartAtTheRepository(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	service := filepath.Join(root, "services", "my shop")
	if err := os.MkdirAll(service, 0o755); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(service, "job.py"), "import redis\nr = redis.Redis()\nwith r.lock('job'):\n    work()\n")
	contains(t, "outside a repository", reads(t, 0, inventoryCommand(), service, "--format", "sarif"), `"uri": "job.py"`)
	write(t, filepath.Join(root, ".git"), "gitdir: elsewhere\n")
	for _, dir := range []string{service, root} {
		contains(t, dir, reads(t, 0, inventoryCommand(), dir, "--format", "sarif"), `"uri": "services/my%20shop/job.py"`)
	}
}
