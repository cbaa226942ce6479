package history

import (
	"runtime"
	"time"

	"lockchaos/internal/text/plainjson"
)

// decoder reads the common lines of appendEvent without encoding/json, which would cost more than the run itself.
type decoder struct {
	texts map[string]string // events repeat their names and owners, and share the memory for them
	slow  int               // lines that encoding/json has read since the last collection
}

func (d *decoder) event(line []byte, version int) (Event, error) {
	if version > 1 {
		if e, ok := d.plain(line); ok {
			return e, nil
		}
	}
	d.slow++
	var e Event
	if version == 1 {
		err := parseVersion1(line, &e)
		return e, err
	}
	err := strict(line, &e)
	return e, err
}

// collectEvery is the number of slow lines between two collections. By itself, Go lets the garbage of the
// JSON decoder grow as large as all events.
const collectEvery = 100_000

func (d *decoder) collect() {
	if d.slow == collectEvery {
		runtime.GC()
		d.slow = 0
	}
}

func (d *decoder) plain(line []byte) (Event, bool) {
	o := plainjson.Open(line)
	text := func(name string) string { return d.shared(o.Text(name)) }
	read := Event{
		Seq: o.Int("seq"), T: time.Duration(o.Int("t")), Kind: Kind(text("kind")), Do: Do(text("do")),
		Host: text("host"), Node: text("node"), Lock: text("lock"), Op: o.Int("op"), Grant: o.Int("grant"),
		Mode: text("mode"), Wait: time.Duration(o.Int("wait")), TTL: time.Duration(o.Int("ttl")),
		Owner: text("owner"), Token: o.Int("token"), Validity: time.Duration(o.Int("validity")), Exact: o.Bool("exact"),
		Value: o.Int("value"), Before: o.Int("before"), Result: Result(text("result")), Code: text("code"), Text: text("text"),
	}
	if o.Enter("change") {
		read.Change = &Change{
			How: text("how"), Until: time.Duration(o.Int("until")), Session: o.Bool("session"),
			After: o.Int("after"), Sent: o.Int("sent"), Start: int(o.Int("start")), Offset: o.Int("offset"),
		}
		o.Leave()
	}
	return read, o.Done()
}

// recentTexts is the number of texts that a decoder remembers.
const recentTexts = 1000

func (d *decoder) shared(b []byte) string {
	if len(b) == 0 {
		return ""
	}
	s, ok := d.texts[string(b)]
	if ok {
		return s
	}
	if d.texts == nil || len(d.texts) == recentTexts {
		d.texts = map[string]string{}
	}
	s = string(b)
	d.texts[s] = s
	return s
}
