package history

import (
	"reflect"
	"testing"

	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

var plainLines = []string{
	`{"seq":1,"t":0,"kind":"end"}` + "\n",
	`{"seq":2,"t":5,"kind":"return","do":"acquire","host":"w1","node":"n1","lock":"L","op":3,"grant":4,"mode":"read","wait":6,"ttl":7,` +
		`"owner":"a/b","token":9223372036854775807,"validity":8,"exact":true,"value":-9,"before":10,"result":"ok","code":"c","text":"no, not }"}`,
	`{"seq":3,"t":6,"kind":"record","change":{"how":"set","until":1,"session":true,"after":2,"sent":3,"start":4,"offset":5}}`,
}

func TestCommonLinesNeedNoJSONDecoder(t *testing.T) {
	for _, line := range plainLines {
		if _, ok := new(decoder).plain([]byte(line)); !ok {
			t.Errorf("%s takes the slow way", line)
		}
	}
}

func FuzzPlainLinesReadAsJSONDoes(f *testing.F) {
	for _, line := range plainLines {
		f.Add(line)
	}
	for _, line := range []string{
		`{"seq":01}`, `{"seq":1.0}`, `{"seq":-}`, `{"seq":1e3}`, `{"seq":9223372036854775808}`, `{"seq":1,"seq":2}`, `{"seq":1}}`, `{"seq":1`, `{}`, ``,
		`{"kind":"a\u0062"}`, "{\"kind\":\"\xff\"}", "{\"kind\":\"\t\"}", `{"kind":null}`, `{"exact":1}`, `{"exact":truely}`, `{"seq":1{"t":1}`,
		`{"change":{}}`, `{"change":null}`, `{"change":{"how":"x"}`, `{"seq":1,"change":,"how":"x"}}`, `{"seq":1,"other":1}`, `,"seq":1}`,
	} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		var want Event
		err := strict([]byte(line), &want)
		if got, ok := new(decoder).plain([]byte(line)); ok && (err != nil || !reflect.DeepEqual(got, want)) {
			t.Errorf("got %+v, and JSON %+v (%v)", got, want, err)
		}
	})
}
