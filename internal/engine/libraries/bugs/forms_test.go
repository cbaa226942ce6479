package bugs

import (
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// TestEveryForm explores each form of each library on its newest version, with no other flag.
func TestEveryForm(t *testing.T) {
	testtier.In(t, testtier.Libraries)
	for _, l := range libraries.Installable() {
		for _, form := range l.Forms() {
			t.Run(l.Name+"/"+form, func(t *testing.T) {
				dir := t.TempDir()
				cmd := exec.CommandContext(t.Context(), testtier.Program(t), "explore", "--lock", l.Name+"@"+l.Version, "--option", "kind="+form, "--results", dir)
				out, err := cmd.CombinedOutput()
				t.Logf("%s", out)
				searches := savedSearches(dir, nil)
				if len(searches) != 1 {
					t.Fatalf("the search did not come to its end: %v", err)
				}
				if err := checkForm(expectedBugs(l, form), listedBugs(l, form), cmd.ProcessState.ExitCode(), searches[0]); err != nil {
					t.Error(err)
				}
			})
		}
	}
}

// expectedBugs returns the entries of the record that a default search of a form shows on the newest version.
func expectedBugs(l libraries.Library, form string) []*Bug {
	pkg := l.PackageOf(form)
	return slices.DeleteFunc(Of(l.Ecosystem, pkg), func(b *Bug) bool {
		has := b.In(l.Ecosystem, pkg, l.Version) >= Inferred && b.InForm(form)
		return !has || !b.searchFinds() || b.Nodes > 0
	})
}

// listedBugs returns the entries of the record that a form may have on the newest version.
func listedBugs(l libraries.Library, form string) []*Bug {
	pkg := l.PackageOf(form)
	return slices.DeleteFunc(Of(l.Ecosystem, pkg), func(b *Bug) bool { return b.In(l.Ecosystem, pkg, l.Version) == Absent || !b.InForm(form) })
}

// checkForm returns an error if a search has missed an expected bug, or shows one that is not listed.
func checkForm(expected, listed []*Bug, exitCode int, seen sightings) error {
	want := results.ExitExpected
	if len(expected) > 0 {
		want = results.ExitUnexpected
	}
	var errs []error
	if exitCode != want {
		errs = append(errs, fmt.Errorf("exit code %d, want %d; the search showed %q", exitCode, want, slices.Sorted(maps.Keys(seen))))
	}
	for _, b := range expected {
		if seen.first(b.Shows) == 0 {
			errs = append(errs, fmt.Errorf("the search missed %s: it showed none of %s", fullName(b), b.Shows))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(seen)) {
		if !slices.ContainsFunc(listed, func(b *Bug) bool { return slices.Contains(b.Shows, name) }) {
			errs = append(errs, fmt.Errorf("the search showed %s, which the record does not list", name))
		}
	}
	return errors.Join(errs...)
}

func TestCheckForm(t *testing.T) {
	expected := []*Bug{find(t, "node-redlock/late-grant"), find(t, "redis-py/repeated-acquire")}
	both := sightings{"success-comes-too-late": 1, "acquire-runs-twice": 2}
	for _, c := range []struct {
		expected []*Bug
		exitCode int
		seen     sightings
		want     string
	}{
		{expected, 1, both, "<nil>"},
		{nil, 0, nil, "<nil>"},
		{expected, 0, nil, "exit code 0, want 1"},
		{expected, 2, both, "exit code 2, want 1"},
		{expected, 1, sightings{"success-comes-too-late": 1}, "missed redis-py/repeated-acquire"},
		{expected[:1], 1, both, "showed acquire-runs-twice, which the record does not list"},
		{nil, 1, both, "exit code 1, want 0"},
	} {
		if got := fmt.Sprint(checkForm(c.expected, c.expected, c.exitCode, c.seen)); !strings.Contains(got, c.want) {
			t.Errorf("exit code %d with %v: got %s, want %s", c.exitCode, c.seen, got, c.want)
		}
	}
}
