package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"lockchaos/internal/cli/show"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/internal/text/clean"
)

// Files of a run with unexpected values are rejected or rendered. No control character reaches the
// terminal.
func TestOddFiles(t *testing.T) {
	testtier.In(t, testtier.Long)
	root := t.TempDir()
	command(t, "run", "single/pause-after-acquire", "--guard", "none", "--on", "sim", "--results", root).expect(t, results.ExitExpected)
	dirs, err := results.Runs(root)
	if err != nil {
		t.Fatal(err)
	}
	tried := 0
	for _, dir := range dirs[:1] { // the control run has files of the same format
		for _, name := range []string{results.ManifestFile, results.VerdictFile} {
			path := filepath.Join(dir, name)
			was, err := os.ReadFile(path)
			var all any
			if err := errors.Join(err, json.Unmarshal(was, &all)); err != nil {
				t.Fatal(err)
			}
			for at, value := range odd(all) {
				tried++
				b, err := json.Marshal(value)
				if err := errors.Join(err, os.WriteFile(path, b, 0o644)); err != nil {
					t.Fatal(err)
				}
				if err := renderOdd(dir); err != nil {
					t.Errorf("%s, %s: %v", name, at, err)
				}
			}
			if err := os.WriteFile(path, was, 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	tried += oddEvents(t, dirs[0])
	if tried < 300 {
		t.Errorf("only %d changes were tried", tried)
	}
}

// oddEvents changes one value in the first event of each kind. It renders the run after each
// change.
func oddEvents(t *testing.T, dir string) (tried int) {
	t.Helper()
	unpack(t, dir)
	path := results.HistoryPath(dir)
	was, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	seen := map[any]bool{}
	for line := range bytes.Lines(was) {
		var event map[string]any
		if err := json.Unmarshal(line, &event); err != nil {
			t.Fatal(err)
		}
		if seen[event["kind"]] {
			continue
		}
		seen[event["kind"]] = true
		for at, value := range odd(event) {
			tried++
			b, err := json.Marshal(value)
			if err != nil {
				t.Fatal(err)
			}
			write(t, path, string(bytes.Replace(was, line, append(b, '\n'), 1)))
			if err := renderOdd(dir); err != nil {
				t.Errorf("%s, %s: %v", line, at, err)
			}
		}
	}
	return tried
}

// renderOdd renders a run in all formats.
func renderOdd(dir string) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	saved, err := results.OpenRun(dir)
	var file *results.FileError
	if errors.As(err, &file) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, r := range show.Renderings() {
		var b bytes.Buffer
		if err := r.Write(clean.NewScreen(&b), report.NewDigest([]*results.Saved{saved}), ""); err != nil {
			return fmt.Errorf("%s: %w", r.Format, err)
		}
		if i := bytes.IndexByte(b.Bytes(), '\x1b'); i >= 0 {
			return fmt.Errorf("%s: an escape in %q", r.Format, b.Bytes()[max(0, i-50):i+10])
		}
	}
	return nil
}

// odd returns copies of a JSON value by path. Each copy has one changed value at that path.
func odd(v any) map[string]any {
	all := map[string]any{}
	put := func(at string, copies map[string]any, with func(any) any) {
		for inner, c := range copies {
			all[at+inner] = with(c)
		}
	}
	switch v := v.(type) {
	case map[string]any:
		for k, one := range v {
			put("."+k, odd(one), func(c any) any {
				m := map[string]any{}
				for k, v := range v {
					m[k] = v
				}
				m[k] = c
				return m
			})
		}
		all["=null"] = nil
	case []any:
		for i, one := range v[:min(len(v), 1)] { // the other elements have the same format
			put(fmt.Sprintf("[%d]", i), odd(one), func(c any) any {
				list := slices.Clone(v)
				list[i] = c
				return list
			})
		}
		all["=[]"] = []any{}
	case string:
		all["=odd"] = "odd\x1b[31m\u202e"
		all["=''"] = ""
	case float64:
		all["=-1"], all["=much"] = -1, int64(1)<<62
	case bool:
		all["=not"] = !v
	}
	return all
}

// The files of a shard may come from other people. merge prints their content without control
// characters.
func TestMergeObeysNoFile(t *testing.T) {
	root := sharded(t, 1, "run", "single/pause-after-acquire", "--guard", "none", "--on", "sim")
	files, err := filepath.Glob(filepath.Join(root, "*", "*", "*.json")) // shard.json, summary.json, …
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, path := range files {
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		b = bytes.ReplaceAll(b, []byte(`"left_out": null`), []byte(`"left_out": ["x\u001b[2J"]`))
		if err := os.WriteFile(path, bytes.ReplaceAll(b, []byte(`"world": "sim"`), []byte(`"left_out": ["x\u001b[2J"], "world": "sim"`)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	c := command(t, "merge", root, "--results", t.TempDir())
	code := c.run(t)
	if said := c.out.String() + c.errOut.String(); !bytes.Contains([]byte(said), []byte("x?[2J")) || bytes.ContainsRune([]byte(said), '\x1b') {
		t.Errorf("exit code %d: %q", code, said)
	}
}
