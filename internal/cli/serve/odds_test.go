package serve_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"lockchaos/internal/cli/serve"
	"lockchaos/internal/testkit/testtier"
)

// The page has an answer and a picture. It reads no files, even if a value is the name of one.
func TestOdds(t *testing.T) {
	testtier.In(t, testtier.CI)
	s := serve.New(serve.Options{Root: t.TempDir()})
	for _, c := range []struct {
		query string
		code  int
		says  string
	}{
		{"", 200, "TTL 1s: 27,"},
		{"?ttl=30s&workers=2&rate=1/min&pauses=", 200, "TTL 30s, if workers never pause: "},
		{"?pauses=", 200, "workers are assumed never to pause"},
		{"?work=/etc/passwd", 400, "expected a time such as 40ms"},
		{"?pauses=6/h,/etc/passwd", 400, "expected a time such as 40ms"},
		{"?ttl=5", 400, "expected a time such as 30s"},
		{"?workers=1", 400, "workers 1: expected 2 or more"},
		{"?lock=redlok", 400, "did you mean redlock?"},
	} {
		w := httptest.NewRecorder()
		r := httptest.NewRequest("GET", "/odds"+c.query, http.NoBody)
		r.Host = here
		s.ServeHTTP(w, r)
		if body := w.Body.String(); w.Code != c.code || !strings.Contains(body, c.says) || strings.Contains(body, "<svg") != (c.code == 200) {
			t.Errorf("%q: %d, it does not say %q:\n%s", c.query, w.Code, c.says, body)
		}
	}
}
