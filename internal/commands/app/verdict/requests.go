package verdict

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/text/lazy"
)

// idempotencyHeaders are the headers by which vendors promise to carry out a repeated request only once.
// The names are in the form of http.CanonicalHeaderKey.
var idempotencyHeaders = []string{"Idempotency-Key", "X-Idempotency-Key", "Paypal-Request-Id", "Repeatability-Request-Id"}

// keyField matches a field of the query or the body that some vendors read as an idempotency key. A name proves nothing,
// so a request that repeats such a field is neither damage nor harmless.
var keyField = lazy.Compile(`(?i)(?:^|\.)(?:idempoten(?:cy|ce|t)[_-]?(?:key|token|id)|client[_-]?(?:request[_-]?)?token|(?:message)?deduplication[_-]?id)$`)

// repeat is a request that does not count if the vendor keeps its promise.
type repeat struct {
	name   string // the method and the path
	header string // empty for a PUT or a DELETE
	field  string // in place of a header, see keyField
}

func (r repeat) String() string {
	if key := cmp.Or(r.header, r.field); key != "" {
		return r.name + " with the same " + key
	}
	return r.name
}

// addRequests adds a table for each method and path of the accepted requests. A repeated PUT or DELETE
// replaces the earlier one, and a request with a repeated idempotency header does not count.
func addRequests(s state.State, requests []state.Request) (repeats []repeat) {
	keys := map[string]bool{}
	for _, r := range requests {
		if !r.Accepted {
			continue
		}
		name, row := r.Method+" "+r.Path, state.Row{Values: r.Values}
		root, _, _ := strings.Cut(strings.TrimPrefix(r.Path, "/"), "/")
		t := cmp.Or(s[name], &state.Table{Family: r.Method + " /" + root + "/*", Note: "without an idempotency key in a known header"})
		s[name] = t
		replaces := r.Method == http.MethodPut || r.Method == http.MethodDelete
		if header, key := idempotencyKey(r); header != "" {
			if keys[key] {
				repeats = append(repeats, repeat{name: name, header: header})
				continue
			}
			keys[key] = true
			t.Note = "with different idempotency keys"
		} else if field, key := keyInFields(r); field != "" && !replaces {
			if keys[key] {
				repeats = append(repeats, repeat{name: name, field: field})
				continue
			}
			keys[key] = true
		}
		if replaces {
			row.Key = cmp.Or(r.Query, state.Only)
			if i := slices.IndexFunc(t.Rows, func(old state.Row) bool { return old.Key == row.Key }); i >= 0 {
				t.Rows = slices.Delete(t.Rows, i, i+1)
				repeats = append(repeats, repeat{name: name})
			}
		}
		t.Rows = append(t.Rows, row)
	}
	return repeats
}

// idempotencyKey returns an idempotency header of a request, or "". Two requests have the same key only
// if all such headers agree, because the vendor may read any of them.
func idempotencyKey(r state.Request) (header, key string) {
	key = r.Method + " " + r.Path
	for _, name := range idempotencyHeaders {
		if hash, sent := r.Headers[name]; sent {
			header = name
			key += fmt.Sprintf(" %s=%d", name, hash)
		}
	}
	return header, key
}

// keyInFields is like idempotencyKey for the fields that match keyField.
func keyInFields(r state.Request) (field, key string) {
	key = r.Method + " " + r.Path
	for _, name := range slices.Sorted(maps.Keys(r.Values)) {
		if value := r.Values[name]; value != "" && value != "null" && keyField.MatchString(name) {
			field = name
			key += fmt.Sprintf(" field %s=%q", name, value)
		}
	}
	return field, key
}

func times(repeats []repeat, r repeat) int {
	return len(slices.DeleteFunc(slices.Clone(repeats), func(other repeat) bool { return other != r }))
}

// weighRequests names each request of a disturbed round whose effect was not seen. usual are the repeats of an
// undisturbed one.
func (j *judge) weighRequests(r *Round, usual []repeat) {
	for _, again := range r.repeats {
		switch {
		case j.ignored(again.name):
		case again.field == "":
			AddOnce(&j.Trusted, again.String())
		case times(r.repeats, again) > times(usual, again):
			j.doubt("%s was sent again with the same %s. That is harmless only if the service reads this field as an idempotency key. "+
				"Add %s, and pass a --check command that lists the effects in your mock.", short(again.name), short(again.field), flag(again.name))
		}
	}
	for _, q := range r.End.Requests {
		switch name := q.Method + " " + q.Path; {
		case j.ignored(name):
		case q.Reads():
			AddOnce(&j.Reads, name)
		case q.Unclear:
			j.doubt("%s got a server error or no reply, so its effect is unknown. Make your mock answer the request, or add %s.", short(name), flag(name))
		}
	}
}
