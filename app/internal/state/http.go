package state

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"lockchaos/app/internal/relay"
)

var idempotencyKey = regexp.MustCompile(`(?i)idempoten|^PayPal-Request-Id$|^Repeatability-Request-Id$`)

// AddRequests adds the HTTP requests that a service has accepted. A repeated PUT or DELETE replaces
// the earlier one, and a request with a known idempotency key does not count. AddRequests returns the
// number of such repeats.
func (s State) AddRequests(requests []relay.Request) (repeats int) {
	keys := map[string]bool{}
	for _, r := range requests {
		if !r.Accepted() {
			continue
		}
		name, row := r.Method+" "+r.URL.Path, rowOf(r)
		root, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
		t := cmp.Or(s[name], &Table{Family: r.Method + " /" + root + "/*", Note: "without an idempotency key"})
		s[name] = t
		if key := keyOf(r.Header, row); key != "" {
			if keys[name+" "+key] {
				repeats++
				continue
			}
			keys[name+" "+key], t.Note = true, "with different idempotency keys"
		}
		if r.Method == http.MethodPut || r.Method == http.MethodDelete {
			row.Key = cmp.Or(r.URL.RawQuery, Only)
			if i := slices.IndexFunc(t.Rows, func(old Row) bool { return old.Key == row.Key }); i >= 0 {
				t.Rows = slices.Delete(t.Rows, i, i+1)
				repeats++
			}
		}
		t.Rows = append(t.Rows, row)
	}
	return repeats
}

func rowOf(r relay.Request) Row {
	values, fields := map[string]string{"": string(r.Body)}, r.URL.Query()
	if form, err := url.ParseQuery(string(r.Body)); err == nil && bytes.ContainsRune(r.Body, '=') && !json.Valid(r.Body) && strings.Contains(r.Header.Get("Content-Type"), "urlencoded") {
		clear(values)
		maps.Copy(fields, form)
	}
	for name, list := range fields {
		values[name] = strings.Join(list, ",")
	}
	return NewRow("", values)
}

func keyOf(header http.Header, row Row) string {
	var parts []string
	for name := range header {
		if idempotencyKey.MatchString(name) {
			parts = append(parts, header.Get(name))
		}
	}
	for name, value := range row.Values {
		if idempotencyKey.MatchString(name) && value != "null" {
			parts = append(parts, value)
		}
	}
	slices.Sort(parts)
	return strings.Join(parts, "")
}
