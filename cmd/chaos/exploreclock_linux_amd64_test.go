package main

import (
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/testtier"
)

func TestExploreOnTheVirtualClock(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	t.Parallel()
	u := user{t: t, dir: t.TempDir()}
	u.chaos("explore", "--lock", "single-bare-del", "--on", "local", "--ttl", "20s", "--only", "contention,overrun").expect(t, 1, "longer than its lease of 20 s")
	file := filepath.Join(u.dir, "schedule.zip")
	u.chaos("report", "latest", "-o", file).expect(t, 0)
	if text := unzipped(t, file); !strings.Contains(text, `"clock": "virtual"`) || !strings.Contains(text, "20s on the virtual clock") {
		t.Errorf("the failure file lacks its clock:\n%s", text)
	}
	u.chaos("replay", file).expect(t, 0, "the same as in the saved run: foreign-release-in-release")
	u.chaos("replay", file, "--lock", "single").expect(t, 0, "The bug is gone on single")
}

func TestExploreWithoutTheVirtualClock(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	command(t, "explore", "--lock", "single", "--clock", "real", "--for", "1ns", "--results", t.TempDir()).expect(t, 2, "no wrong clocks: --clock real asks for that.")
}
