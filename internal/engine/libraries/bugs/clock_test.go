package bugs

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/testkit/testtier"
)

// Ten searches of a library have the same causes and counts. Every second one runs beside four busy processes.
func TestSearchRepeats(t *testing.T) {
	testtier.In(t, testtier.Clock)
	for _, lock := range []string{"redis-py@8.2.1", "node-redlock@5.0.0-beta.2", "redis-semaphore@5.8.0 --option kind=semaphore", "redislock@0.7.2", "shedlock@7.10.1"} {
		t.Run(lock, func(t *testing.T) {
			var first string
			for n := range 10 {
				t.Run(fmt.Sprint(n+1), func(t *testing.T) {
					keepBusy(t, n%2*4)
					got := countsOf(t, lock)
					t.Log(got)
					if first == "" {
						first = got
					}
					if got != first {
						t.Errorf("the first search had %s", first)
					}
				})
			}
		})
	}
}

func keepBusy(t *testing.T, processes int) {
	for range processes {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", "while :; do :; done")
		cmd.SysProcAttr = subprocess.Attributes()
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Wait() }) // the context has killed it
	}
}

// countsOf runs a default search, and returns its schedules and the count of each cause.
func countsOf(t *testing.T, lock string) string {
	dir := t.TempDir()
	out := execute(t, append([]string{"explore", "--results", dir, "--lock"}, strings.Fields(lock)...))
	files, _ := filepath.Glob(filepath.Join(dir, "2*", results.SearchFile)) // the pattern is valid
	var search struct {
		Stopped string
		Levels  []results.Level
		Callers results.Level
		Cases   []struct {
			Bug, Cause string
			Count      int
		}
	}
	if len(files) != 1 || results.Load(filepath.Dir(files[0]), results.SearchFile, &search) != nil || search.Stopped != "" {
		t.Fatalf("the search did not come to its end:\n%s", out)
	}
	var causes []string
	for _, c := range search.Cases {
		if c.Cause != "" {
			causes = append(causes, fmt.Sprintf("%s/%s %d", c.Bug, c.Cause, c.Count))
		}
	}
	slices.Sort(causes)
	return fmt.Sprintf("%+v %+v: %s", search.Levels[:2], search.Callers, strings.Join(causes, ", "))
}

// BenchmarkSearch reports the time of a default search, and that until all its bugs have shown. Both are also given as a
// part of the time of an earlier release.
func BenchmarkSearch(b *testing.B) {
	earlier := testtier.Clock.Required(b, "EARLIER")
	for _, lock := range []string{
		"redis-py@8.2.1", "node-redlock@5.0.0-beta.2", "redisson@4.8.0", "shedlock@7.10.1 --option kind=jdbc",
		"redisson@4.8.0 --option kind=read-write", "redisson@4.8.0 --option kind=multi", "redisson@4.8.0 --option kind=redlock",
	} {
		b.Run(strings.Replace(lock, " --option kind=", ",", 1), func(b *testing.B) {
			before, shownBefore := timeSearch(b, earlier, lock)
			now, shown := timeSearch(b, testtier.Program(b), lock)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(now, "s")
			b.ReportMetric(now/before, "of-earlier")
			b.ReportMetric(shown, "s-until-shown")
			b.ReportMetric(shown/shownBefore, "shown-of-earlier")
		})
	}
}

// timeSearch returns the seconds of a search and those until its last bug, without those of the installation.
func timeSearch(b *testing.B, program, lock string) (whole, shown float64) {
	search := func(dir string, flags ...string) {
		cmd := exec.CommandContext(b.Context(), program, slices.Concat([]string{"explore", "--results", dir, "--lock"}, strings.Fields(lock), flags)...)
		cmd.SysProcAttr = subprocess.Attributes()
		if out, err := cmd.CombinedOutput(); err != nil && !slices.Contains([]int{results.ExitUnexpected, results.ExitInconclusive}, cmd.ProcessState.ExitCode()) {
			b.Fatalf("%s: %v\n%s", program, err, out)
		}
	}
	search(b.TempDir(), "--for", "1s")
	dir, start := b.TempDir(), time.Now()
	search(dir)
	whole = time.Since(start).Seconds()
	for _, seconds := range savedSearches(dir, nil)[0] {
		shown = max(shown, seconds)
	}
	return whole, shown
}
