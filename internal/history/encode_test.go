package history

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"
)

// Saved hashes and the playground depend on the bytes that encoding/json writes.
func TestEventsKeepTheirBytes(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		e := randomEvent(rng)
		want, err := json.Marshal(e)
		if err != nil {
			t.Fatal(err)
		}
		if _, got, _ := strings.Cut(string((&History{Events: []Event{e}}).Bytes()), "\n"); got != string(want)+"\n" {
			t.Fatalf("got  %s\nwant %s", got, want)
		}
	}
}

// randomEvent sets each field to a random value or leaves it empty. It uses reflection, so that
// new fields are covered too.
func randomEvent(rng *rand.Rand) Event {
	words := []string{"", "", "w1", "ok", "a \"b\" \\ c", "<&>", "tab\tline\n", "é…\u2028", "\xff\xfe", "\x00\x7f\b\f"}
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
				f.Set(reflect.ValueOf(&FaultStep{ID: "f1", Name: "hold", Step: "start", Targets: []string{"w1>n1"}, Rate: []float64{0, 0.1, 1e-7, 1e21, rng.Float64()}[rng.IntN(5)], Proof: words[rng.IntN(len(words))]}))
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
			panic("randomEvent does not know fields of kind " + f.Kind().String())
		}
	}
	return e
}
