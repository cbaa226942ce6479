package verdict

import (
	"fmt"
	"slices"
	"strings"
)

// Plan returns the steps of one copy at which it is stopped, the most promising ones first.
//
// The first stop comes after the last effect under a lock. It shows how the application reports a lost
// lock when all its work is done. If effects may be unseen, only the release is sure to come after them.
func (c *Case) Plan(steps []Step, unseen bool) []Step {
	steps = withoutIdleReads(slices.DeleteFunc(slices.Clone(steps), c.makesSemaphore))
	total, seen := map[string]int{}, map[string]int{}
	var closing, inside, outside, reads, middle []Step
	for _, s := range steps {
		total[s.Text]++
	}
	worked := false // since the last step on a lock
	for _, s := range steps {
		if s.Is(Lock, Release, Grant) {
			afterWork := worked && !unseen || closing == nil && s.Is(Release)
			if s.Held && !s.Is(Grant) && afterWork {
				closing = []Step{s}
			}
			worked = false
			continue
		}
		worked = true
		seen[s.Text]++
		n, of := seen[s.Text], total[s.Text]
		if of > 1 {
			s.Text += fmt.Sprintf(" (%d of %d)", n, of)
		}
		switch {
		case n > 2 && n < of: // the middle of a loop
			middle = append(middle, s)
		case s.Is(Read):
			reads = append(reads, s)
		case s.Held:
			inside = append(inside, s)
		default:
			outside = append(outside, s)
		}
	}
	return slices.Concat(closing, inside, outside, reads, middle)
}

// makesSemaphore reports whether a step creates or removes a semaphore that ends with the copy, as those
// of Python's multiprocessing do. The C library keeps it in a file, which holds no data.
func (c *Case) makesSemaphore(s Step) bool {
	return strings.HasPrefix(s.Path, "/dev/shm/sem.") && !slices.Contains(c.Files, s.Path)
}

// withoutIdleReads removes each read before which a stop can show nothing new: the copy has not yet
// read anything, it has no effect afterwards, or the other copy does not change what it reads.
func withoutIdleReads(steps []Step) (kept []Step) {
	var written []string
	last := -1
	for i, s := range steps {
		if s.Is(Effect, File, FileLock) {
			written, last = append(written, s.Tables...), i
		}
	}
	begun := false
	for i, s := range steps {
		changes := slices.ContainsFunc(s.Tables, func(name string) bool { return slices.Contains(written, name) })
		if !s.Is(Read) || begun && changes && i < last {
			kept = append(kept, s)
		}
		begun = begun || changes || s.Is(Effect, File, FileLock)
	}
	return kept
}
