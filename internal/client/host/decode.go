package host

import (
	"encoding/json"
	"lockchaos/internal/text/plainjson"
)

// The common lines of the built-in host and its harness need no encoding/json.

func readRequest(line []byte) (Request, error) {
	if r, ok := plainRequest(line); ok {
		return r, nil
	}
	var r Request
	err := json.Unmarshal(line, &r)
	return r, err
}

func plainRequest(line []byte) (Request, bool) {
	o := plainjson.Open(line)
	r := Request{ID: o.Int("id"), Op: string(o.Text("op")), Lock: string(o.Text("lock")), Grant: o.Int("grant")}
	return r, o.Done()
}

func plainReply(line []byte) (Reply, bool) {
	o := plainjson.Open(line)
	r := Reply{ID: o.Int("id"), OK: o.Bool("ok"), Owner: string(o.Text("owner")), Token: o.Int("token"), ValidityMS: o.Float("validity_ms")}
	if o.Enter("error") {
		r.Error = &Error{Code: string(o.Text("code")), Definite: o.Bool("definite"), Text: string(o.Text("text"))}
		o.Leave()
	}
	return r, o.Done()
}
