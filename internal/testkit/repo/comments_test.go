package repo_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"sync"
	"testing"
)

const gitlabNotes = "/projects/3/merge_requests/7/notes"

type author struct {
	ID    int    `json:"id"`
	Login string `json:"login"`
}

// comment has the fields of both GitHub and GitLab.
type comment struct {
	ID     int    `json:"id"`
	Body   string `json:"body"`
	User   author `json:"user"`
	Author author `json:"author"`
}

var (
	bot, person = author{1, "github-actions[bot]"}, author{2, "somebody"}

	// foreign are comments that the job must leave alone: that of another workflow, and a copy of its own.
	foreign = []comment{{0, "<!-- lockchaos: other/locks -->\ncoverage", bot, bot}, {1, "<!-- lockchaos: locks/locks -->\nquoted", person, person}}
)

// comments is the API for the comments of one pull request. It has one comment on each page.
type comments struct {
	url string
	mux *http.ServeMux
	mu  sync.Mutex
	all []comment
}

func newComments(t *testing.T, list, edit string) *comments {
	c, mux := &comments{all: slices.Clone(foreign)}, http.NewServeMux()
	handle := func(pattern string, answer func(r *http.Request, body string) any) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") != "Bearer secret" {
				http.Error(w, "no token", http.StatusUnauthorized)
				return
			}
			var sent comment
			_ = json.NewDecoder(r.Body).Decode(&sent) // a GET has no body
			c.mu.Lock()
			defer c.mu.Unlock()
			_ = json.NewEncoder(w).Encode(answer(r, sent.Body))
		})
	}
	handle("GET /user", func(*http.Request, string) any { return bot })
	handle("GET "+list, func(r *http.Request, _ string) any {
		page, _ := strconv.Atoi(r.FormValue("page"))
		return c.all[min(page-1, len(c.all)):min(page, len(c.all))]
	})
	handle("POST "+list, func(_ *http.Request, body string) any {
		c.all = append(c.all, comment{len(c.all), body, bot, bot})
		return c.all[len(c.all)-1]
	})
	handle(edit+"{id}", func(r *http.Request, body string) any {
		id, _ := strconv.Atoi(r.PathValue("id"))
		c.all[id].Body = body
		return c.all[id]
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	c.url, c.mux = server.URL, mux
	return c
}

// ours returns the only comment of the job.
func (c *comments) ours(t *testing.T) string {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.all) != len(foreign)+1 || !slices.Equal(c.all[:len(foreign)], foreign) {
		t.Errorf("expected the foreign comments and one of the job: %v", c.all)
	}
	return c.all[len(c.all)-1].Body
}
