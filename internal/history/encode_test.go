package history

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"
)

// The hand-written encoder and encoding/json must agree on every event.
func TestAppendEvent(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		e := randomEvent(rng)
		want, err := json.Marshal(e)
		if err != nil {
			t.Fatal(err)
		}
		if got := string(appendEvent(nil, &e)); got != string(want)+"\n" {
			t.Fatalf("got  %s\nwant %s", got, want)
		}
	}
}

// randomEvent sets each field to a random value or leaves it empty. It uses reflection, so that
// new fields are covered too.
func randomEvent(rng *rand.Rand) Event {
	words := []string{"", "", "w1", "ok", "a \"b\" \\ c", "<&>", "tab\tline\n", "é…\u2028", "\xff\xfe", "\x00\x7f"}
	var e Event
	v := reflect.ValueOf(&e).Elem()
	for i := range v.NumField() {
		switch f := v.Field(i); f.Kind() {
		case reflect.String:
			f.SetString(words[rng.IntN(len(words))])
		case reflect.Int, reflect.Int64:
			f.SetInt([]int64{0, 0, 1, -1, rng.Int64N(1 << 40), -1 << 62}[rng.IntN(6)])
		case reflect.Bool:
			f.SetBool(rng.IntN(2) == 0)
		case reflect.Pointer:
			if rng.IntN(3) > 0 {
				continue
			}
			switch f.Interface().(type) {
			case *FaultStep:
				f.Set(reflect.ValueOf(&FaultStep{ID: "f1", Name: "hold", Step: "start", Targets: []string{"w1>n1"}, Proof: words[rng.IntN(len(words))]}))
			case *Abilities:
				f.Set(reflect.ValueOf(&Abilities{Wait: true, Permits: rng.IntN(3)}))
			case *Change:
				c := &Change{How: words[rng.IntN(len(words))], Until: time.Duration(rng.IntN(3)), After: rng.Int64N(3), Sent: rng.Int64N(3), Start: rng.IntN(3), Offset: rng.Int64N(3)}
				if rng.IntN(2) == 0 {
					c.Maybe = []string{"w1", words[rng.IntN(len(words))]}
				}
				f.Set(reflect.ValueOf(c))
			}
		default:
			panic("appendEvent does not know fields of kind " + f.Kind().String())
		}
	}
	return e
}

func BenchmarkRecorder(b *testing.B) {
	r, err := NewRecorder(discard{}, Header{TTL: time.Second})
	if err != nil {
		b.Fatal(err)
	}
	defer r.Close()
	e := Event{Kind: Return, Do: Acquire, Host: "w1", Lock: "counter", Op: 17, Grant: 17, Owner: "0123456789abcdef",
		Token: 5, Validity: 299 * time.Millisecond, Result: OK}
	for b.Loop() {
		r.Add(e)
	}
}

type discard struct{}

func (discard) Write(p []byte) (int, error) { return len(p), nil }
