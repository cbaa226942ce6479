package serve

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/text/lazy"
)

// batch is the result of one call, as the list shows it.
type batch struct {
	series
	Result *results.Result
	Name   string
	When   time.Time
	Doubts int // number of reasons not to trust the results
	Runs   []run
	Sweep  *runner.Sweep // set for a sweep, which has no runs
	// Problem says why the runs cannot be shown. It is "" if they can.
	Problem string
	// saved is the decision of a nightly job, or nil.
	saved *decision
	// decided compares the batch with the one in against. The mutex of the server guards both.
	decided *decision
	against *batch
	// inner is set for a folder that is no result, but holds some. It is the first of them.
	inner *results.Result
}

// run is one line of the list.
type run struct {
	results.Key
	System     string
	Mark       string // safe, violated, inconclusive, error
	Unexpected bool
	Replaced   bool // the run was repeated, and counts only if its result was unexpected
	Faults     []string
	Link       string // "" if the run has no page
}

// cached is a batch with the times and sizes of its files when it was read.
type cached struct {
	files string
	batch *batch
}

// maxSummary is the maximum size of a summary, in bytes.
const maxSummary = 64 << 20

// names returns the names of the batches, the newest first.
func (s *server) names(root *os.Root) ([]string, error) {
	entries, err := fs.ReadDir(root.FS(), ".")
	if err != nil {
		return nil, err
	}
	var names []string
	for _, e := range entries {
		if e.IsDir() && part.MatchString(e.Name()) { // do not follow links
			names = append(names, e.Name())
		}
	}
	newestFirst := func(a, b string) int { return cmp.Compare(b, a) }
	slices.SortFunc(names, newestFirst)
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.cache, func(name string, _ cached) bool { // a deleted batch
		_, exists := slices.BinarySearchFunc(names, name, newestFirst)
		return !exists
	})
	return names, nil
}

// load reads a batch, or returns it from the cache if its files have not changed.
func (s *server) load(root *os.Root, name string) *batch {
	files := ""
	for _, file := range []string{results.ResultFile, results.SummaryFile, results.SweepFile, decisionFile} {
		if info, err := root.Lstat(path.Join(name, file)); err == nil {
			files += fmt.Sprintln(file, info.ModTime(), info.Size())
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if c, ok := s.cache[name]; ok && c.files == files {
		return c.batch
	}
	r := s.resultIn(root, name)
	b := runsOf(root, name, r)
	b.series, b.Result = series{r.Kind, r.Subject, r.World, r.Lock}, r
	b.saved, b.inner = savedDecision(root, name), s.innerResult(root, name, r)
	b.Name, b.When = name, r.Started.Local()
	if r.Started.IsZero() {
		b.When = startTime(name, root)
	}
	if !r.Unended {
		s.cache[name] = cached{files, b}
	}
	return b
}

// runsOf reads the runs of the scenarios of a result, or its sweep.
func runsOf(root *os.Root, dir string, r *results.Result) *batch {
	if i := slices.IndexFunc(r.Parts, func(p *results.Result) bool { return p.Kind == results.KindRun }); i >= 0 {
		b := runsOf(root, path.Join(dir, r.Parts[i].Folder()), r.Parts[i])
		b.Problem = "" // the part says it
		return b
	}
	file := path.Join(dir, results.SummaryFile)
	switch {
	case r.Kind == results.KindSweep:
		file = path.Join(dir, results.SweepFile)
	case r.Parts != nil, r.Kind != results.KindRun && r.Kind != "":
		return &batch{}
	}
	b, err := read(root, file)
	if isMissing(err) {
		return &batch{Problem: "still running, or interrupted: it has no summary"}
	}
	if err != nil {
		return &batch{Problem: resultstore.Unreadable("its summary", err)}
	}
	for i := range b.Runs {
		b.Runs[i].Link = link(dir, b.Runs[i].Path())
	}
	return b
}

var outcomes = []string{string(checker.Safe), string(checker.Violated), string(checker.Inconclusive)}

func read(root *os.Root, file string) (*batch, error) {
	text, err := resultstore.ReadFile(listedFiles{root}, file)
	if err != nil {
		return nil, err
	}
	if path.Base(file) == results.SweepFile {
		sweep, err := resultstore.DecodeSweep(text)
		return &batch{Sweep: sweep}, err
	}
	sum, err := resultstore.DecodeSummary(text)
	if err != nil {
		return nil, err
	}
	x := &batch{Doubts: len(sum.Doubts)}
	for _, r := range sum.Runs {
		y := run{Key: r.Key, System: r.System, Mark: "error", Unexpected: !r.AsExpected, Replaced: r.Replaced}
		if v := r.Verdict; v != nil {
			if o := string(v.Outcome); r.Error == "" && slices.Contains(outcomes, o) {
				y.Mark = o
			}
			for _, f := range v.Faults {
				if !slices.Contains(y.Faults, f.Name) {
					y.Faults = append(y.Faults, f.Name)
				}
			}
		}
		x.Runs = append(x.Runs, y)
	}
	return x, nil
}

// stamp is the format of the time at the start of a batch's name.
const stamp = "20060102-150405"

// startTime returns the start time of a batch from its name, or else from its directory.
func startTime(name string, root *os.Root) time.Time {
	if t, err := time.ParseInLocation(stamp, name[:min(len(name), len(stamp))], time.Local); err == nil {
		return t
	}
	if info, err := root.Lstat(name); err == nil {
		return info.ModTime()
	}
	return time.Time{}
}

// part matches a valid part of a path. It allows neither hidden files nor "..".
var part = lazy.Compile(`^[A-Za-z0-9_][A-Za-z0-9_.+-]{0,254}$`)

// isValidPath reports whether a path stays below its directory and has only valid parts.
func isValidPath(p string) bool {
	parts := strings.Split(p, "/")
	return len(parts) <= 8 && !slices.ContainsFunc(parts, func(s string) bool { return !part.MatchString(s) })
}

// link returns the link to a run, or "" if its name is not valid.
func link(batch, p string) string {
	if p = path.Join(batch, p); !isValidPath(p) || !strings.HasPrefix(p, batch+"/") {
		return ""
	}
	return "/runs/" + p + "/"
}
