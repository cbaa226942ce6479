package results

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"lockchaos/checker/oracle"
	"lockchaos/checker/timeline"
	"lockchaos/internal/history"
	"lockchaos/internal/text/redact"
)

// Saved is a run with its saved verdict.
type Saved struct {
	*Assessment
	Manifest *Manifest
	// Drawing caches the result of Timeline. For a run that was not saved, the caller sets it.
	Drawing *timeline.Timeline
	// Loaded may be nil. A caller that has read the history can store it here, and History then does not read the file.
	Loaded *history.History `json:"-"`
	// Pages lists the names of Porcupine's pages in the directory of the run.
	Pages []string
}

// longestRun is the limit for the end of a timeline. It is longer than any real run, and short
// enough to avoid overflows.
const longestRun = 365 * 24 * time.Hour

// OpenRun reads a run directory with its saved verdict.
func OpenRun(dir string) (*Saved, error) {
	m, err := manifest(dir)
	if err != nil {
		return nil, err
	}
	s := &Saved{Manifest: m, Assessment: &Assessment{}}
	switch err := Load(dir, VerdictFile, s.Assessment); {
	case errors.Is(err, fs.ErrNotExist) && m.Error != "":
		s.Assessment = m.assessment()
	case errors.Is(err, fs.ErrNotExist):
		return nil, &FileError{dir, errors.New("not judged yet: run chaos check first")}
	case err != nil:
		return nil, err
	}
	s.Dir = dir
	if Regular(filepath.Join(dir, counterPage)) == nil {
		s.Pages = append(s.Pages, counterPage)
	}
	for _, p := range properties {
		if Regular(filepath.Join(dir, page(p))) == nil {
			s.Pages = append(s.Pages, page(p))
		}
	}
	return s, nil
}

// properties lists the properties for which Porcupine may draw a page, the most useful one first.
var properties = []string{oracle.PropertyResource, oracle.PropertyTokens, oracle.PropertyMutex, oracle.PropertyBeliefs, oracle.PropertyWork}

func page(property string) string { return "porcupine-" + property + ".html" }

// MaxPage is the maximum size of a saved Porcupine page, in bytes.
const MaxPage = 2 << 20

// pageLimit is the time limit for finding and drawing a Porcupine page.
const pageLimit = 2 * time.Second

// History reads the history of the run.
func (s *Saved) History() (*history.History, error) {
	if s.Loaded != nil {
		return s.Loaded, nil
	}
	h, err := open(HistoryPath(s.Dir))
	if err == nil && s.Manifest != nil && h.Header.System == history.External {
		redact.LearnJSON(s.Manifest.Options)
		h.NoteSent()
	}
	return h, err
}

// Timeline returns the data for drawing the run. The first call reads the history. It returns nil
// if the history is missing, damaged or impossible.
func (s *Saved) Timeline() *timeline.Timeline {
	if s.Drawing != nil || s.Assessment == nil || s.Verdict == nil || s.Dir == "" {
		return s.Drawing
	}
	if t, err := s.draw(); err == nil && t.From >= 0 && t.From <= t.To && t.To <= longestRun {
		s.Drawing = t
	}
	return s.Drawing
}

func (s *Saved) draw() (*timeline.Timeline, error) {
	if s.Indexed != nil {
		return timeline.OfRun(s.Indexed, s.Verdict), nil
	}
	h, err := s.History()
	if err != nil {
		return nil, err
	}
	return timelineOf(s.Dir, h, s.Verdict)
}

// savePage saves Porcupine's page of the first illegal property, unless it is too large. It first
// removes old pages.
func savePage(dir string, h *history.History, answers []oracle.Report) error {
	for _, p := range properties {
		if err := os.Remove(filepath.Join(dir, page(p))); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	for _, p := range properties {
		if !slices.ContainsFunc(answers, func(o oracle.Report) bool { return o.Property == p && o.Porcupine == oracle.AnswerIllegal }) {
			continue
		}
		var b bytes.Buffer
		drawn, err := oracle.Visualise(h, p, oracle.Limits{PorcupineLimit: pageLimit}, &b)
		if err != nil || !drawn || b.Len() > MaxPage {
			return err
		}
		return SaveBytes(dir, page(p), b.Bytes())
	}
	return nil
}
