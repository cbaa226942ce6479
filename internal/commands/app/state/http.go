package state

import (
	"bytes"
	"encoding/json"
	"hash/maphash"
	"maps"
	"net/url"
	"strings"

	"lockchaos/internal/commands/app/relay"
)

// Request is the record of an HTTP request to a service.
type Request struct {
	Method, Path, Query string
	Values              map[string]string // the fields of the query and the body
	// Headers has a hash of each header that is not empty. The values may be passwords.
	Headers           map[string]uint64
	Accepted, Unclear bool // see relay.Request
}

// Reads reports whether the method counts as a read.
func (r Request) Reads() bool { return !relay.Request{Method: r.Method}.Changes() }

var headerSeed = maphash.MakeSeed()

// Requests returns the records of some requests.
func Requests(all []relay.Request) (list []Request) {
	for _, r := range all {
		headers := map[string]uint64{}
		for name, values := range r.Header {
			if value := strings.Join(values, ""); value != "" {
				headers[name] = maphash.String(headerSeed, value)
			}
		}
		list = append(list, Request{r.Method, r.URL.Path, r.URL.RawQuery, rowOf(r).Values, headers, r.Accepted(), r.Unclear()})
	}
	return list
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
