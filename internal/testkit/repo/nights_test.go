package repo_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"io/fs"
	"net/http"
	"os"
	"strconv"
	"sync"
	"testing"
)

// nights is the API of GitLab for scheduled pipelines and their artifacts. A pipeline and its nightly job share an id.
type nights struct {
	mu        sync.Mutex
	artifacts [][]byte
}

func newNights(api *comments) *nights {
	n := &nights{}
	handle := func(pattern string, answer func(w http.ResponseWriter, r *http.Request, id int)) {
		api.mux.HandleFunc("GET /projects/3/"+pattern, func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") != "Bearer secret" {
				http.Error(w, "no token", http.StatusUnauthorized)
				return
			}
			n.mu.Lock()
			defer n.mu.Unlock()
			id, _ := strconv.Atoi(r.PathValue("id"))
			answer(w, r, id)
		})
	}
	type object = map[string]any
	handle("pipelines", func(w http.ResponseWriter, r *http.Request, _ int) {
		list := []object{}
		if r.FormValue("ref") != "locks-nightly" || r.FormValue("source") != "schedule" {
			list = append(list, object{"id": -1}) // of another branch
		}
		for id := len(n.artifacts) - 1; id >= 0; id-- {
			list = append(list, object{"id": id})
		}
		_ = json.NewEncoder(w).Encode(list)
	})
	handle("pipelines/{id}/jobs", func(w http.ResponseWriter, _ *http.Request, id int) {
		file := object{"filename": "artifacts.zip"}
		_ = json.NewEncoder(w).Encode([]object{{"id": -1, "name": "other", "artifacts_file": file}, {"id": id, "name": "locks-nightly", "artifacts_file": file}})
	})
	handle("jobs/{id}/artifacts", func(w http.ResponseWriter, _ *http.Request, id int) {
		if id >= 0 {
			_, _ = w.Write(n.artifacts[id])
		}
	})
	return n
}

// add saves the folder results of a job that has ended.
func (n *nights) add(t *testing.T, j *job) {
	var packed bytes.Buffer
	z := zip.NewWriter(&packed)
	err := fs.WalkDir(os.DirFS(j.dir), "results", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		w, err := z.Create(name)
		if err == nil {
			_, err = w.Write([]byte(j.read(name)))
		}
		return err
	})
	if err != nil || z.Close() != nil {
		t.Errorf("no artifacts: %v", err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.artifacts = append(n.artifacts, packed.Bytes())
}
