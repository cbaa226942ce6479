package serve

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path"
	"path/filepath"

	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/page"
)

// listedFiles offers the files that the list may read: no links, and none above maxSummary.
type listedFiles struct{ root *os.Root }

func (l listedFiles) Open(name string) (fs.File, error) {
	info, err := lstatAll(l.root, name)
	if err != nil {
		return nil, err
	}
	if info.Size() > maxSummary {
		return nil, fmt.Errorf("it is larger than %d MiB", maxSummary>>20)
	}
	return l.root.Open(name)
}

// resultIn reads the result in a folder. Its kind is "" if there is none.
func (s *server) resultIn(root *os.Root, dir string) *results.Result {
	r := resultstore.Read(listedFiles{root}, dir)
	r.LiesIn(filepath.Join(s.Root, filepath.FromSlash(dir)))
	return r
}

// withoutRuns serves a result that has parts, or no runs: the page that it has saved, or else its overview. An
// incomplete result shows its overview first, which links to the page by its name.
func (s *server) withoutRuns(w http.ResponseWriter, root *os.Root, dir string, r *results.Result, byName bool) {
	if r.Parts == nil && r.Page == page.File && (r.Complete || byName) {
		if saved, err := fs.ReadFile(listedFiles{root}, path.Join(dir, r.Page)); err == nil {
			w.Header().Set("Content-Security-Policy", policySaved)
			send(w, http.StatusOK, saved)
			return
		}
	}
	var b bytes.Buffer
	if err := page.View(r.Dir).Overview(&b, r); err != nil {
		showError(w, http.StatusInternalServerError, err)
		return
	}
	w.Header().Set("Content-Security-Policy", policyReport)
	send(w, http.StatusOK, b.Bytes())
}

// Page returns the end of the link to the page of a batch.
func (b *batch) Page() string {
	if b.Result.Page == page.File {
		return ""
	}
	return b.Result.Page
}

// OnlyRuns reports whether the runs of a batch, or its sweep, say all about it.
func (b *batch) OnlyRuns() bool {
	return b.Result.Parts == nil && (b.Kind == results.KindRun || b.Kind == results.KindSweep || b.Kind == "")
}
