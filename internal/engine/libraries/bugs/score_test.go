package bugs

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

// times says how often TestScore searches each buggy version.
func times(t *testing.T) int { return testtier.Bugs.Count(t, "TIMES", 1) }

// TestScore counts the fixed bugs that a default search finds. It fails if it misses a bug that the record
// lists as found, or if a fixed version is accused of its old bug.
func TestScore(t *testing.T) {
	testtier.In(t, testtier.Bugs)
	root := cmp.Or(testtier.Bugs.Setting("SEARCHES"), t.TempDir())
	var rows []string
	var medians []float64
	for _, b := range scored() {
		t.Run(b.Library.Name+"/"+b.Name(), func(t *testing.T) {
			result, seconds := score(t, root, b)
			rows = append(rows, fmt.Sprintf("%-42s %s", b.Library.Name+"/"+b.Name(), result))
			if often(len(seconds), times(t)) {
				medians = append(medians, median(seconds))
			}
			if err := checkFloor(b, len(seconds), times(t)); err != nil {
				t.Error(err)
			}
		})
	}
	t.Logf("\n%s\n\nfound %d of %d", strings.Join(rows, "\n"), len(medians), len(rows))
	if entries, bugs := entriesPerBug(root); bugs > 0 {
		t.Logf("whole searches have %d entries for %d bugs: %.2f for each", entries, bugs, float64(entries)/float64(bugs))
	}
	if len(medians) > 0 {
		t.Logf("median time to the first sight: %.0f s", median(medians))
	}
}

// entriesPerBug counts the entries of the answers in root, and the bugs of the record that they stand for. An entry
// that the record does not know counts as a second name of another.
func entriesPerBug(root string) (entries, bugs int) {
	files, _ := filepath.Glob(filepath.Join(root, "*", "*", results.SearchFile)) // the pattern is valid
	for _, file := range files {
		var search struct {
			Stopped string
			Bugs    []results.Bug
		}
		if results.Load(filepath.Dir(file), results.SearchFile, &search) != nil || search.Stopped != "" {
			continue
		}
		known := map[string]bool{}
		for _, b := range search.Bugs {
			if b.Known != nil {
				known[b.Known.Name] = true
			}
		}
		entries += len(search.Bugs)
		bugs += len(known)
	}
	return entries, bugs
}

// scored returns the bugs of which we can search a buggy and a fixed version.
func scored() []*Bug {
	return slices.DeleteFunc(slices.Clone(All()), func(b *Bug) bool { return len(b.Passes) == 0 || b.Lock != "" || !b.repaired() })
}

// searchFinds reports whether a default search finds the bug today.
func (b *Bug) searchFinds() bool { return len(b.Shows) > 0 && b.SearchFlags == nil }

func often(found, searches int) bool { return found*10 >= searches*9 }

// checkFloor returns an error if the searches have lost a bug.
func checkFloor(b *Bug, found, searches int) error {
	if b.searchFinds() && !often(found, searches) {
		return fmt.Errorf("%d of %d searches found %s, but the record says that a search shows %s", found, searches, fullName(b), b.Shows)
	}
	return nil
}

func TestFloor(t *testing.T) {
	found, missed := find(t, "redisson/fair-waiter"), find(t, "spring-integration/colliding-names")
	for _, c := range []struct {
		bug             *Bug
		found, searches int
		fails           bool
	}{{found, 0, 1, true}, {found, 8, 10, true}, {found, 9, 10, false}, {found, 1, 1, false}, {missed, 0, 1, false}} {
		if err := checkFloor(c.bug, c.found, c.searches); (err != nil) != c.fails {
			t.Errorf("%s in %d of %d searches: %v", fullName(c.bug), c.found, c.searches, err)
		}
	}
}

// Nobody can lower the floor without a change to the published score.
func TestFloorIsPublished(t *testing.T) {
	floor := slices.DeleteFunc(scored(), func(b *Bug) bool { return !b.searchFinds() })
	want := fmt.Sprintf("%d fixed bugs, and the search finds %d of them", len(scored()), len(floor))
	figures, err := os.ReadFile(repo.Path("docs/internals/measurements.md"))
	if err != nil || !strings.Contains(string(figures), want) {
		t.Errorf("docs/internals/measurements.md does not say %q: %v", want, err)
	}
}

func TestSavedFailuresArePublished(t *testing.T) {
	saved := slices.DeleteFunc(scored(), func(b *Bug) bool {
		_, err := os.Stat(repo.Path("internal/commands/explore/testdata/failures/" + fullName(b) + ".json"))
		return err != nil
	})
	want := fmt.Sprintf("replays a saved failure for %d of them", len(saved))
	figures, err := os.ReadFile(repo.Path("docs/internals/measurements.md"))
	if err != nil || !strings.Contains(string(figures), want) {
		t.Errorf("docs/internals/measurements.md does not say %q: %v", want, err)
	}
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// repaired reports whether a later version or a fork has fixed the bug. Passes alone does not tell,
// because it may name a version from before the bug.
func (b *Bug) repaired() bool {
	return b.Fixed() != nil || !strings.HasPrefix(b.Passes[0], b.Library.Name+"@")
}

// sightings has the seconds until each bug of a search showed.
type sightings map[string]float64

// first returns the seconds until one of the causes showed, or 0.
func (s sightings) first(causes []string) (first float64) {
	for _, cause := range causes {
		if seen := s[cause]; seen > 0 {
			first = min(cmp.Or(first, seen), seen)
		}
	}
	return first
}

// score returns the result of one bug in words, and the seconds until it showed in each search that found it.
func score(t *testing.T, root string, b *Bug) (words string, seconds []float64) {
	var buggy sightings
	for i := range times(t) {
		buggy = searchOf(t, root, b, b.Seen(), i, b.Shows)
		if seen := buggy.first(b.Shows); seen > 0 {
			seconds = append(seconds, seen)
		}
	}
	if seconds == nil {
		return "missed; the search showed " + cmp.Or(strings.Join(slices.Sorted(maps.Keys(buggy)), ", "), "nothing"), nil
	}
	if searchOf(t, root, b, b.Passes[0], 0, nil).first(b.Shows) > 0 {
		t.Errorf("%s also shows one of %s", b.Passes[0], b.Shows)
		return "the fixed version is accused", nil
	}
	return fmt.Sprintf("found in %d of %d, after %.0f s", len(seconds), times(t), median(seconds)), seconds
}

// searchOf returns the nth search of a lock with default flags, from 0. It runs the search unless root has it.
// The search may end as soon as it shows one of the causes in enough.
func searchOf(t *testing.T, root string, b *Bug, lock string, nth int, enough []string) sightings {
	args := (&Bug{Library: b.Library, Own: Own{Search: true, Form: b.Form, Nodes: b.Nodes}}).Command(lock)
	dir := filepath.Join(root, strings.Join(args[1:], ""))
	usable := savedSearches(dir, enough)
	if len(usable) <= nth {
		t.Log(executeUntil(t, append(args, "--results", dir), enough))
		usable = savedSearches(dir, enough)
	}
	if len(usable) <= nth {
		t.Fatalf("%s lacks search %d", dir, nth+1)
	}
	return usable[nth]
}

// savedSearches returns the searches in a directory that came to their end, or show one of the causes in enough.
func savedSearches(dir string, enough []string) (all []sightings) {
	batches, _ := os.ReadDir(dir) // it may be missing
	for _, batch := range batches {
		var search struct {
			Stopped string
			Cases   []struct {
				Bug  string
				Seen float64
			}
		}
		if !batch.IsDir() || results.Load(filepath.Join(dir, batch.Name()), results.SearchFile, &search) != nil {
			continue
		}
		seen := sightings{}
		for _, c := range search.Cases {
			seen[c.Bug] = min(cmp.Or(seen[c.Bug], c.Seen), c.Seen)
		}
		delete(seen, "") // the default schedule, or an unclear one
		if search.Stopped == "" || seen.first(enough) > 0 {
			all = append(all, seen)
		}
	}
	return all
}
