package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// randomHammer runs a process, and returns its folder.
func randomHammer(t *testing.T, root, locks, length string, more ...string) string {
	t.Helper()
	before, _ := results.Batches(root)
	args := []string{"hammer", "--faults", "random", "--on", "sim", "--guard", "none", "--locks", locks, "--for", length, "--results", root}
	c := command(t, append(args, more...)...)
	if err := c.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	if code := c.wait(t); code > results.ExitInconclusive { // one round may have too few faults
		t.Fatalf("exit code %d:\n%s%s", code, &c.out, &c.errOut)
	}
	after, _ := results.Batches(root)
	return slices.DeleteFunc(after, func(dir string) bool { return slices.Contains(before, dir) })[0]
}

// countsOfHammer returns its JSON without what may differ between a merge and one call: the second example of a cause,
// the steps of the plot, and the record of which runs were not kept.
func countsOfHammer(t *testing.T, dir string) map[string]any {
	t.Helper()
	var all map[string]any
	if err := results.Load(dir, hammer.File, &all); err != nil {
		t.Fatal(err)
	}
	delete(all, "started")
	delete(all, "merged")
	for _, row := range all["rows"].([]any) {
		row := row.(map[string]any)
		plot := row["plot"].(map[string]any)
		points := plot["points"].([]any)
		row["plot"] = []any{plot["length"], points[len(points)-1]}
		delete(row, "examples")
		delete(row, "dropped")
	}
	return all
}

// Promise: shards of random faults merge to the counts and causes of one command.
func TestTwentyShardsEqualOneHammer(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	const locks, length = "single-bare-del,sentinel", "330s" // 22 rounds, so that two shards have two
	one, shards, merged := randomHammer(t, t.TempDir(), locks, length), t.TempDir(), t.TempDir()
	for i := 19; i >= 0; i-- {
		dir := randomHammer(t, shards, locks, length, "--shard", fmt.Sprintf("%d/20", i))
		if text, _ := os.ReadFile(filepath.Join(dir, hammer.File)); strings.Contains(string(text), "fewest_faults") {
			t.Errorf("shard %d has shrunk a bug", i)
		}
	}
	command(t, "merge", shards, "--results", merged).expect(t, 1, "in 22 rounds", "has the bug foreign-release", "merged from 20 of 20 shards")
	got, want := countsOfHammer(t, only(t, merged)), countsOfHammer(t, one)
	text, _ := json.Marshal(got)
	if !reflect.DeepEqual(got, want) {
		wanted, _ := json.Marshal(want)
		t.Errorf("the merge has\n%s\nand one call\n%s", text, wanted)
	}
	contains(t, "the merge", string(text), "fewest_faults")
	files, _ := filepath.Glob(filepath.Join(only(t, merged), "*.zip"))
	if len(files) < 5 {
		t.Errorf("the merge has only the files %q", files)
	}
	for _, file := range files {
		command(t, "replay", file).expect(t, 0, "the history is identical")
	}
}

// Promise: a missing or damaged shard never passes, and a doubled one counts once.
func TestAMergeOfHammersNeedsEachShardOnce(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	shard := func(part string, more ...string) string {
		return randomHammer(t, t.TempDir(), "single", "1m", append(more, "--shard", part)...)
	}
	changed := func(from, file, old, text string) string {
		dir := filepath.Join(t.TempDir(), "copy")
		if err := os.CopyFS(dir, os.DirFS(from)); err != nil {
			t.Fatal(err)
		}
		saved, _ := os.ReadFile(filepath.Join(dir, file))
		if !strings.Contains(string(saved), old) {
			t.Fatalf("%s lacks %s", file, old)
		}
		write(t, filepath.Join(dir, file), strings.ReplaceAll(string(saved), old, text))
		return dir
	}
	first, second := shard("0/2"), shard("1/2")
	killed := changed(second, hammer.File, `"rows":`, `"unfinished":"it has not ended","rows":`)
	for _, c := range []struct {
		dirs []string
		code int
		says string
	}{
		{[]string{first, second}, 0, "in 4 rounds"},
		{[]string{first}, 2, "shard 1/2 is missing"},
		{[]string{first, killed}, 2, "shard 1/2 is unfinished: it has not ended"},
		{[]string{first, killed, second}, 0, "another copy of the shard counts: copy"},
		{[]string{first, second, shard("1/2")}, 0, "in 4 rounds"},
		{[]string{first, second, changed(second, hammer.File, `"added":`, `"added":1`)}, 64, "with other results"},
		{[]string{first, withCutHistories(t, second)}, 64, "the history is truncated"},
		{[]string{first, shard("1/3")}, 64, "shard count is 3"},
		{[]string{first, shard("1/2", "--seed", "2")}, 64, "seed is 2"},
		{[]string{first, shard("1/2", "--ttl", "2s")}, 64, `"--ttl 2s", but "--ttl 1s"`},
		{[]string{first, shard("1/2", "--persistence", "always")}, 64, "not from the same command"},
		{[]string{first, changed(second, hammer.File, `"guard":"none"`, `"guard":"version"`)}, 64, "does not belong to shard.json"},
		{[]string{changed(first, hammer.File, `"run":"`, `"run":"../`), second}, 64, `lacks its run "../`},
	} {
		root := t.TempDir()
		command(t, append([]string{"merge", "--results", root}, c.dirs...)...).expect(t, c.code, c.says)
		if saved, _ := results.Batches(root); c.code == 64 && len(saved) > 0 {
			t.Errorf("%s: the refused merge has left %s", c.says, saved)
		} else if c.code != 64 && resultstore.Open(saved[0]).ExitCode != c.code {
			t.Errorf("%s: the saved result is %+v", c.says, resultstore.Open(saved[0]))
		}
	}
}

func TestHammerRefusesAWrongShard(t *testing.T) {
	contains(t, "staged", reads(t, 64, hammerCommand(), "--shard", "0/2"), "--shard 0/2: it needs --faults random")
	contains(t, "too many", reads(t, 64, hammerCommand(), "--faults", "random", "--on", "sim", "--for", "1m", "--shard", "0/5"), "Use at most 4")
	contains(t, "no shard", reads(t, 64, hammerCommand(), "--faults", "random", "--shard", "2/2"), "expected I/N")
}

func TestASuiteSplitsRandomRounds(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	file := suiteFile(t, "hammers:\n"+
		"  - {name: split, locks: [single], faults: [random], guard: [none], for: 2m}\n"+
		"  - {name: short, locks: [single], faults: [random], guard: [none], for: 1m}\n")
	roots, merged := []string{t.TempDir(), t.TempDir()}, t.TempDir()
	for i, root := range roots {
		command(t, "run", file, "--on", "sim", "--shard", fmt.Sprintf("%d/2", i), "--results", root).expect(t, 0, fmt.Sprintf("only shard %d/2", i))
	}
	command(t, "merge", roots[0], roots[1], "--results", merged).expect(t, 0, "3 of 3 tests passed")
	if countsOfHammer(t, filepath.Join(only(t, merged), "hammer.short"))["rounds"] != 4.0 || len(resultstore.Open(only(t, roots[1])).Elsewhere) != 1 {
		t.Error("the short hammer has not gone whole to the first shard")
	}
	got, want := countsOfHammer(t, filepath.Join(only(t, merged), "hammer.split")), countsOfHammer(t, randomHammer(t, t.TempDir(), "single", "2m"))
	if !reflect.DeepEqual(got["rows"], want["rows"]) {
		t.Errorf("the suite has\n%v\nand one call\n%v", got["rows"], want["rows"])
	}
	command(t, "merge", roots[0], "--results", t.TempDir()).expect(t, 2, `Inconclusive: `, "shard 1/2 is missing")
}
