package history_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"

	"lockchaos/internal/history"
	"lockchaos/internal/testkit/golden"
)

const headLine = `{"format":"lockchaos-history","version":2,"scenario":"s","world":"local","system":"single","ttl":1000,` +
	`"quorum":1,"workload":"counter","guard":"none","discipline":"trusting","faults":0}` + "\n"

func note(seq, at int) string { return fmt.Sprintf(`{"seq":%d,"t":%d,"kind":"note"}`+"\n", seq, at) }

// broken lists inputs with one error each. The golden file has the messages.
var broken = []struct{ name, text string }{
	{"empty file", ""},
	{"an empty line only", "\n"},
	{"header cut off", headLine[:40]},
	{"header is no JSON", "hello\n"},
	{"header is null", "null\n"},
	{"another format", `{"format":"jepsen","version":2,"ttl":1}` + "\n"},
	{"an event for a header", note(1, 0)},
	{"version of the future", `{"format":"lockchaos-history","version":3,"ttl":1,"new":{"field":1}}` + "\n"},
	{"version 0", `{"format":"lockchaos-history","ttl":1}` + "\n"},
	{"no ttl", `{"format":"lockchaos-history","version":2}` + "\n"},
	{"negative ttl", `{"format":"lockchaos-history","version":2,"ttl":-5}` + "\n"},
	{"ttl in words", `{"format":"lockchaos-history","version":2,"ttl":"300ms"}` + "\n"},
	{"Windows-1252", headLine + "{\"seq\":1,\"t\":0,\"kind\":\"note\",\"text\":\"caf\xe9\"}\n"},
	{"repeated field", headLine + `{"seq":1,"t":0,"kind":"call","kind":"note"}` + "\n"},
	{"garbage in the middle", headLine + note(1, 0) + "\x00\xff\xfe\n" + note(2, 0)},
	{"line cut in the middle", headLine + note(1, 0)[:12] + "\n" + note(2, 0)},
	{"long line", headLine + `{"seq":1,"text":"` + strings.Repeat("é", 500) + "\n"},
	{"a stray brace", headLine + `{"seq":1,"t":0,"kind":"note"}}` + "\n"},
	{"two events on a line", headLine + `{"seq":1,"t":0,"kind":"note"} {"seq":2,"t":0,"kind":"note"}` + "\n"},
	{"event is null", headLine + "null\n"},
	{"event is a list", headLine + "[]\n"},
	{"unknown field", headLine + `{"seq":1,"t":0,"kind":"note","colour":"red"}` + "\n"},
	{"unknown field of a fault", headLine + `{"seq":1,"t":0,"kind":"fault","fault":{"id":"f1","why":""}}` + "\n"},
	{"unknown kind", headLine + `{"seq":1,"t":0,"kind":"rumour"}` + "\n"},
	{"no kind", headLine + `{"seq":1,"t":0}` + "\n"},
	{"unknown operation", headLine + `{"seq":1,"t":0,"kind":"call","do":"steal","op":1}` + "\n"},
	{"call without op", headLine + `{"seq":1,"t":0,"kind":"call","do":"acquire"}` + "\n"},
	{"negative op", headLine + `{"seq":1,"t":0,"kind":"ledger","do":"write","op":-1,"result":"ok"}` + "\n"},
	{"unknown result", headLine + `{"seq":1,"t":0,"kind":"return","do":"acquire","op":1,"result":"maybe"}` + "\n"},
	{"return without result", headLine + `{"seq":1,"t":0,"kind":"return","do":"acquire","op":1}` + "\n"},
	{"ledger without result", headLine + `{"seq":1,"t":0,"kind":"ledger","do":"write","op":1}` + "\n"},
	{"fault without step", headLine + `{"seq":1,"t":0,"kind":"fault"}` + "\n"},
	{"does not start at 1", headLine + note(2, 0)},
	{"gap in the sequence", headLine + note(1, 0) + note(3, 0)},
	{"number twice", headLine + note(1, 0) + note(1, 0)},
	{"time goes back", headLine + note(1, 5) + note(2, 4)},
	{"number too large", headLine + `{"seq":1,"t":99999999999999999999,"kind":"note"}` + "\n"},
}

func TestBrokenHistories(t *testing.T) {
	var b strings.Builder
	for _, c := range broken {
		h, err := history.ReadAll(strings.NewReader(c.text), "history.jsonl")
		var le *history.LineError
		switch {
		case err == nil:
			t.Errorf("%s: read as %+v", c.name, h)
			continue
		case !errors.As(err, &le):
			t.Errorf("%s: %v is no LineError", c.name, err)
			continue
		}
		lines := strings.SplitAfter(c.text, "\n")
		if le.File != "history.jsonl" || le.Text != lines[le.Line-1] || le.Unwrap() == nil {
			t.Errorf("%s: file %q, line %d, text %q", c.name, le.File, le.Line, le.Text)
		}
		fmt.Fprintf(&b, "%s\n    %v\n", c.name, err)
	}
	golden.Check(t, "testdata/broken.txt", b.String())
}

// A crash can cut the last line within a character, and a power loss can leave zero bytes.
func TestEncodings(t *testing.T) {
	text := headLine + note(1, 0)
	for name, saved := range map[string]string{
		"byte-order mark": "\ufeff" + text,
		"UTF-16":          "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00",
		"empty lines":     headLine + "\r\n" + note(1, 0) + " \n\n",
		"cut character":   text + `{"seq":2,"t":0,"kind":"note","text":"` + history.Arrow[:2],
		"zero bytes":      text + "\x00\x00\x00",
	} {
		file := filepath.Join(t.TempDir(), "history.jsonl")
		if err := os.WriteFile(file, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if h, err := history.Open(file); err != nil || len(h.Events) != 1 || h.Truncated != strings.HasPrefix(saved, text) {
			t.Errorf("%s: %+v, %v", name, h, err)
		}
	}
}

func TestTruncatedTail(t *testing.T) {
	whole := headLine + note(1, 0) + note(2, 7)
	end := len(headLine) + len(note(1, 0))
	for cut := end; cut <= len(whole); cut++ {
		h, err := history.ReadAll(strings.NewReader(whole[:cut]), "h")
		if err != nil {
			t.Errorf("cut at %d: %v", cut, err)
			continue
		}
		atLine := cut == end || cut == len(whole)
		events := 1
		if cut == len(whole) {
			events = 2
		}
		if len(h.Events) != events || h.Truncated == atLine || h.Complete {
			t.Errorf("cut at %d: %d events, truncated %v, complete %v", cut, len(h.Events), h.Truncated, h.Complete)
		}
	}
}

func TestReaderError(t *testing.T) {
	lost := errors.New("the disk is gone")
	_, err := history.ReadAll(iotest.TimeoutReader(iotest.OneByteReader(strings.NewReader(headLine))), "h")
	if !errors.Is(err, iotest.ErrTimeout) {
		t.Errorf("got %v, want %v", err, iotest.ErrTimeout)
	}
	if _, err := history.ReadAll(iotest.ErrReader(lost), "h"); !errors.Is(err, lost) || !strings.Contains(err.Error(), "read h:") {
		t.Errorf("got %v, want read h: %v", err, lost)
	}
}

// write encodes a history only with encoding/json.
func write(t *testing.T, h *history.History) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	if err := e.Encode(h.Header); err != nil {
		t.Fatal(err)
	}
	for _, ev := range h.Events {
		if err := e.Encode(ev); err != nil {
			t.Fatal(err)
		}
	}
	return b.Bytes()
}

func FuzzReadAll(f *testing.F) {
	for _, c := range broken {
		f.Add([]byte(c.text))
	}
	f.Add([]byte(headLine + note(1, 0) + note(2, 7) + `{"seq":3`))
	var all bytes.Buffer
	r, err := history.NewRecorder(&all, head)
	if err != nil {
		f.Fatal(err)
	}
	for _, e := range samples {
		r.Add(e)
	}
	if err := r.Close(); err != nil {
		f.Fatal(err)
	}
	f.Add(all.Bytes())
	f.Fuzz(func(t *testing.T, b []byte) {
		h, err := history.ReadAll(bytes.NewReader(b), "fuzz")
		if err != nil {
			var le *history.LineError
			if !errors.As(err, &le) || le.Line < 1 || h != nil {
				t.Fatalf("%v with %v", err, h)
			}
			return
		}
		again, err := history.ReadAll(bytes.NewReader(write(t, h)), "again")
		if err != nil {
			t.Fatal(err)
		}
		h.Truncated = false
		for _, x := range []*history.History{h, again} { // an empty list is omitted in JSON, and is nil afterwards
			for i := range x.Events {
				if s := x.Events[i].Fault; s != nil && len(s.Targets) == 0 {
					s.Targets = nil
				}
			}
		}
		if !reflect.DeepEqual(h, again) {
			t.Fatalf("read %+v, written and read again %+v", h, again)
		}
	})
}

// A file that is not a history may have no line breaks, and may never end.
func TestLongLine(t *testing.T) {
	endless := io.MultiReader(strings.NewReader(strings.Repeat("x", 2*history.MaxLine)), neverRead{t})
	_, err := history.ReadAll(endless, "zero")
	var line *history.LineError
	if !errors.As(err, &line) || line.Line != 1 || len(err.Error()) > 500 {
		t.Errorf("got %.300v, want a LineError for line 1", err)
	}
}

type neverRead struct{ t *testing.T }

func (n neverRead) Read([]byte) (int, error) {
	n.t.Error("ReadAll reads on after a line that is too long")
	return 0, io.EOF
}
