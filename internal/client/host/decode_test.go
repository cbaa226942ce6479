package host

import (
	"encoding/json"
	"reflect"
	"testing"
)

func TestCommonLinesNeedNoJSONDecoder(t *testing.T) {
	for _, r := range []Reply{{ID: 1, OK: true, Owner: "a", Token: 2, ValidityMS: 998.25}, {ID: 1, Error: &Error{Code: CodeRefused, Definite: true, Text: "no"}}} {
		line, _ := json.Marshal(r)
		if got, ok := plainReply(line); !ok || !reflect.DeepEqual(got, r) {
			t.Errorf("%s: got %+v, %t", line, got, ok)
		}
	}
	want := Request{ID: 2, Op: OpCheck, Lock: "L", Grant: 1}
	line, _ := json.Marshal(want)
	if got, ok := plainRequest(line); !ok || !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, %t", line, got, ok)
	}
}

func FuzzPlainLinesReadAsJSONDoes(f *testing.F) {
	for _, line := range []string{
		`{"id":1,"ok":true,"validity_ms":0.5}`, `{"validity_ms":1.}`, `{"validity_ms":.5}`, `{"validity_ms":1e400}`, `{"validity_ms":-0}`,
		`{"id":1,"ok":false,"error":{"code":"lost","definite":false}}`, `{"id":1,"op":"acquire","lock":"L","wait_ms":1}`,
	} {
		f.Add([]byte(line))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		var reply Reply
		if got, ok := plainReply(line); ok && (json.Unmarshal(line, &reply) != nil || !reflect.DeepEqual(got, reply)) {
			t.Errorf("got %+v, and JSON %+v", got, reply)
		}
		var request Request
		if got, ok := plainRequest(line); ok && (json.Unmarshal(line, &request) != nil || !reflect.DeepEqual(got, request)) {
			t.Errorf("got %+v, and JSON %+v", got, request)
		}
	})
}
