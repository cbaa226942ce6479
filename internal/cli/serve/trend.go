package serve

import (
	"cmp"
	"errors"
	"fmt"
	"hash/maphash"
	"html/template"
	"io"
	"maps"
	"net/http"
	"net/url"
	"path"
	"path/filepath"
	"slices"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/prose"
	"lockchaos/internal/text/redact"
)

// tally counts runs. Each run is counted as Expected, Unexpected, Inconclusive or Failed. A run
// that was repeated counts only if its result was unexpected.
type tally struct {
	Total, Expected, Unexpected, Inconclusive, Failed int
	Violated                                          int // the number of violated runs, expected or not
}

func count(runs []run) tally {
	var t tally
	for _, r := range runs {
		if r.Replaced && !r.Unexpected {
			continue
		}
		t.Total++
		if r.Mark == "violated" {
			t.Violated++
		}
		switch {
		case r.Mark == "error":
			t.Failed++
		case !r.Unexpected:
			t.Expected++
		case r.Mark == "inconclusive":
			t.Inconclusive++
		default:
			t.Unexpected++
		}
	}
	return t
}

// series identifies comparable results: the same suite in the same world with the same lock. Lock
// is the value of --lock, or "" if each scenario used its own lock.
// For any kind but run, Suite is the subject.
type series struct {
	Kind               results.Kind
	Suite, World, Lock string
}

// Noun names the kind at the beginning of a heading.
func (s series) Noun() string { return prose.Capital(s.Kind.Noun()) }

func (s series) String() string {
	text := word(s.Suite)
	if s.World != "" {
		text += " on " + word(s.World)
	}
	if s.Lock != "" {
		text += " with " + word(s.Lock)
	}
	return text
}

// Trend returns the URL of the page with the results of the series over time.
func (s series) Trend() string {
	q := url.Values{"suite": {s.suiteInURL()}, "world": {s.World}}
	if s.Lock != "" {
		q.Set("lock", s.Lock)
	}
	if s.Kind != results.KindRun {
		q.Set("kind", string(s.Kind))
	}
	return "/trend?" + q.Encode()
}

// urlSeed makes the hash in a URL useless for a guess at a value.
var urlSeed = maphash.MakeSeed()

// suiteInURL hides the values in the command of an application. A hash then tells two such commands apart.
func (s series) suiteInURL() string {
	if public := redact.Value(s.Suite); public != s.Suite {
		return fmt.Sprintf("%s %x", public, maphash.String(urlSeed, s.Suite))
	}
	return s.Suite
}

type trendPage struct {
	series
	Title   string
	All     []series
	Points  []point // the oldest first
	Strips  []strip
	HasRuns bool
	Locks   []lockTable
	Outside outside
	Left    int // number of older batches that are not shown
}

// outside lists the batches that belong to no series.
type outside struct {
	Partial int      // shards, and scenarios outside a suite
	Unknown []string // the names of batches whose subject cannot be read
	Folders []string // the names of folders with results of their own, except for merged shards
}

// String names the series as its newest batch does.
func (p *trendPage) String() string {
	if len(p.Points) == 0 {
		return p.series.String()
	}
	return p.Newest().String()
}

// String leaves out the world of a suite if one of its parts ran in another.
func (b *batch) String() string {
	s := b.series
	if slices.ContainsFunc(b.Result.Parts, func(part *results.Result) bool { return part.World != s.World }) {
		s.World = ""
	}
	return s.String()
}

// Newest returns the last point.
func (p *trendPage) Newest() point { return p.Points[len(p.Points)-1] }

// maxPoints is the maximum number of batches in a trend.
const maxPoints = 60

// trend serves the results of a suite over time.
func (s *server) trend(w http.ResponseWriter, r *http.Request) {
	all, newest, left, err := s.suites()
	if err != nil {
		showError(w, http.StatusInternalServerError, fmt.Errorf("the results directory cannot be read"))
		return
	}
	q := r.URL.Query()
	chosen := series{cmp.Or(results.Kind(q.Get("kind")), results.KindRun), q.Get("suite"), q.Get("world"), q.Get("lock")}
	if chosen == (series{Kind: results.KindRun}) {
		chosen = newest
	}
	for known := range all {
		if known.suiteInURL() == chosen.Suite {
			chosen.Suite = known.Suite
		}
	}
	chosen = homeOf(chosen, all)
	p := s.newTrend(chosen, all[chosen], servedFile)
	p.All, p.Outside = inOrder(all), left
	show(w, http.StatusOK, "trend.tmpl", p)
}

// TrendFrom writes a page with the results of all suites below a directory over time. The page needs no
// server. Its links work if it is saved in the directory base.
func TrendFrom(w io.Writer, root, base string) error {
	from, errFrom := filepath.Abs(base)
	to, errTo := filepath.Abs(root)
	way, errWay := filepath.Rel(from, to)
	if err := errors.Join(errFrom, errTo, errWay); err != nil {
		return err
	}
	s := &server{Options: Options{Root: root}, cache: map[string]cached{}}
	all, _, left, err := s.suites()
	if err != nil {
		return err
	}
	var pages []*trendPage
	for _, k := range inOrder(all) {
		pages = append(pages, s.newTrend(k, all[k], func(b *batch, file string) string {
			return (&url.URL{Path: "./" + path.Join(way, b.Name, cmp.Or(file, b.Result.Page, results.ResultFile))}).EscapedPath()
		}))
	}
	html, err := rendered("trends.tmpl", map[string]any{"CSS": template.CSS(css()), "Suites": pages, "Outside": left})
	if err == nil {
		_, err = w.Write(html)
	}
	return err
}

// suites returns the batches of each suite, the newest first, and the suite that ran last.
func (s *server) suites() (by map[series][]*batch, newest series, left outside, err error) {
	root, err := s.open()
	if isMissing(err) {
		return nil, newest, left, nil
	}
	if err != nil {
		return nil, newest, left, err
	}
	defer root.Close()
	names, err := s.names(root)
	if err != nil {
		return nil, newest, left, err
	}
	var all, folders, whole []*batch
	for _, name := range names[:min(len(names), maxSearched)] {
		b := s.load(root, name)
		if b.inner != nil {
			folders = append(folders, b)
			continue
		}
		whole = append(whole, b)
		if b.Suite == "" && b.World == "" && b.Result.Page == "" {
			left.Unknown = append(left.Unknown, name)
			continue
		}
		if b.Suite == "" || b.Result.Shard != nil { // a shard is not comparable with a whole suite
			left.Partial++
			continue
		}
		all = append(all, b)
	}
	for _, b := range folders {
		if !b.isMergedIn(whole) {
			left.Folders = append(left.Folders, b.Name)
		}
	}
	slices.SortStableFunc(all, func(a, b *batch) int { return b.When.Compare(a.When) }) // names have only whole seconds
	if all != nil {
		newest = all[0].series
	}
	return bySeries(all), newest, left, nil
}

// bySeries groups batches, which have the newest first. A hammer with other locks joins the series that it continues.
// Each series has the name of its newest batch.
func bySeries(all []*batch) map[series][]*batch {
	origin := map[series]series{}
	for i, b := range slices.Backward(all) {
		if _, isKnown := origin[b.series]; isKnown {
			continue
		}
		origin[b.series] = b.series
		if before := baseline(b, all[i+1:]); before != nil && b.Result.Continues(before.Result) {
			origin[b.series] = origin[before.series]
		}
	}
	by, names := map[series][]*batch{}, map[series]series{}
	for _, b := range all {
		name := cmp.Or(names[origin[b.series]], b.series)
		names[origin[b.series]] = name
		by[name] = append(by[name], b)
	}
	return by
}

// homeOf returns the name under which bySeries has the batches of a series.
func homeOf(s series, by map[series][]*batch) series {
	for name, batches := range by {
		if slices.ContainsFunc(batches, func(b *batch) bool { return b.series == s }) {
			return name
		}
	}
	return s
}

func inOrder(by map[series][]*batch) []series {
	return slices.SortedFunc(maps.Keys(by), func(a, b series) int {
		return cmp.Or(cmp.Compare(b.Noun(), a.Noun()), cmp.Compare(a.Suite, b.Suite), cmp.Compare(a.World, b.World), cmp.Compare(a.Lock, b.Lock))
	})
}

func (s *server) newTrend(k series, of []*batch, link linker) *trendPage {
	p := &trendPage{series: k, Title: "Trend", Left: max(0, len(of)-maxPoints)}
	for _, j := range slices.Backward(s.judge(of)[:len(of)-p.Left]) {
		p.Points = append(p.Points, point{j, of, link})
		p.HasRuns = p.HasRuns || len(j.Runs) > 0
	}
	p.Strips = strips(p.Points)
	p.Locks = lockTables(p.Points)
	return p
}
