package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

func TestExploreFindsAndReplays(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	latest := filepath.Join(root, "latest")
	const bug = "release-ignores-owner: two holders."
	command(t, "explore", "--lock", "single-bare-del", "--only", "overrun", "--results", root).expect(t, 1, "lease 1s: 1 bug.", bug, "Trigger: a holder works for longer", "To do: Make the release change the lock only if", "← here", "repeat: ./chaos replay "+root)
	command(t, "replay", latest).expect(t, 0, "← here", "cause: foreign-release")
	command(t, "check", latest).expect(t, 1, bug)
	command(t, "report", latest, "--format", "junit").expect(t, 0, ">"+bug)
	command(t, "report", latest, "-v").expect(t, 0, bug, "cause: foreign-release-in-release")
	command(t, "shrink", latest).expect(t, 64, "test case of chaos explore")
	for format, says := range map[string]string{"html": "pic sequence", "junit": `failures="1"`, "markdown": "← here", "comment": "1. " + bug} {
		command(t, "report", latest, "--format", format).expect(t, 0, says)
	}
}

func TestExploreAcceptsAndCompares(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	search := func(lock, into string, more ...string) *chaos {
		return command(t, append([]string{"explore", "--lock", lock, "--only", "contention,overrun,lost-request", "--results", in(into)}, more...)...)
	}
	search("single", "good").expect(t, 0, "Found no bug in")
	search("single-bare-del", "bad", "-v").expect(t, 1, ": 1 bug.", "cause: foreign-release-in-release, two holders, in ", "cause: double-grant-stale-message")
	command(t, "compare", in("good"), in("bad"), "--fail-on", "new").expect(t, 1, "NEWLY BROKEN: 1 new bug", "new: release-ignores-owner")
	command(t, "compare", in("bad"), in("good"), "--fail-on", "new").expect(t, 0, "There is no new bug. 1 bug is gone.")
	for format, says := range map[string]string{"json": `"name": "foreign-release-in-release"`, "markdown": "- new: release", "html": "<li>new: release"} {
		command(t, "compare", in("good"), in("bad"), "--format", format).expect(t, 0, says)
	}
	search("single-bare-del", "cut", "--for", "1ns").expect(t, 2)
	command(t, "compare", in("bad"), in("cut"), "--fail-on", "new").expect(t, 2, "INCONCLUSIVE: the search after", "only before: release-ignores-owner")

	accept := func(text string) string {
		if err := os.WriteFile(in("causes.txt"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return "--accept=" + in("causes.txt")
	}
	search("single-bare-del", "one", accept("foreign-release-in-release\n")).expect(t, 0, "no new bug, 1 accepted.", "Accepted, and still there: foreign-release-in-release.")
	search("single-bare-del", "finding", accept("foreign-release\nnever-came-back\n")).expect(t, 0, "no new bug, 1 accepted.", "still there: foreign-release.")
	search("single-bare-del", "cause", accept("double-grant-stale-message\n")).expect(t, 1, ": 1 bug.", "Accepted, and still there: double-grant-stale-message.")
	search("single-bare-del", "both", accept("foreign-release-in-release\ndouble-grant-stale-message # the same DEL\n")).expect(t, 0, "Found no new bug", "Accepted, and still there")
	command(t, "report", in("both"), "--format", "junit").expect(t, 0, `failures="0"`, "ACCEPTED with 1 fault")
	search("single-bare-del", "bug", accept("release-ignores-owner\n")).expect(t, 0, "no new bug, 1 accepted.")
	search("single-bare-del", "other", accept("release-hits-next-hold\n")).expect(t, 1, "1. release-ignores-owner")
	search("single-bare-del", "wrong", accept("crash\nall of them\n")).expect(t, 64, `causes.txt:2: "all of them" is not the name of a bug`)
}

func TestExploreShards(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	root, merged := t.TempDir(), t.TempDir()
	shard := func(lock, part string) *chaos {
		return command(t, "explore", "--lock", lock, "--depth", "1", "--shard", part, "--results", root, "--format", "json")
	}
	c := shard("single", "0/2")
	c.expect(t, 0, "only shard 0/2")
	var report struct {
		Runs []struct{ Manifest results.Manifest }
	}
	if err := json.Unmarshal(c.out.Bytes(), &report); err != nil || report.Runs[0].Manifest.Search.Levels[1].Ran == 0 {
		t.Errorf("%v: %s", err, &c.out)
	}
	command(t, "merge", root, "--results", merged).expect(t, 2, "INCONCLUSIVE", "1 of 2 shards are missing")
	command(t, "report", merged, "--format", "junit").expect(t, 0, `errors="1"`, "the search is complete")
	shard("single", "1/2").expect(t, 0)
	command(t, "merge", root, "--results", merged).expect(t, 0, "Found no bug in all ")
	shard("single-bare-del", "1/2").run(t)
	command(t, "merge", root, "--results", merged).expect(t, 64, "not from the same search")
}

func TestExploreWrongCalls(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	command(t, "explore", "--lock", "redlock", "--option", "tries=1", "--for", "1ns", "--results", t.TempDir()).expect(t, 2, "INCONCLUSIVE", "without --for")
	for says, args := range map[string][]string{
		"independent Redis nodes":      {"etcd"},
		"expected 1 to 5":              {"sh -c true", "--nodes", "6"},
		"needs at least 3 nodes":       {"redlock", "--nodes", "2"},
		"did you mean contention?":     {"single", "--only", "contension"},
		"no such file":                 {"single", "--accept", "missing.txt"},
		"single uses 1 node":           {"single", "--nodes", "3"},
		"--depth 0":                    {"single", "--depth", "0"},
		"expected virtual or real":     {"single", "--clock", "fast"},
		"--clock is empty":             {"single", "--clock", ""},
		"has its own clock":            {"single", "--clock", "virtual", "--on", "sim"},
		"NAME=VALUE":                   {"redlock", "--option", "tries"},
		"cannot run in the simulation": {"sh -c true", "--on", "sim"},
		"no such module":               {"sh -c 'echo no such module >&2; exit 3'"},
		"broke the protocol":           {"sh -c 'echo hello; cat'"},
	} {
		command(t, append([]string{"explore", "--results", t.TempDir(), "--lock"}, args...)...).expect(t, 64, says)
	}
}
