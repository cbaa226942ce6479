package experiment

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/spf13/pflag"
)

func parsed(t *testing.T, c Command, args ...string) Experiment {
	t.Helper()
	e, flags := For(c), pflag.NewFlagSet("", pflag.ContinueOnError)
	e.AddFlags(flags)
	if err := flags.Parse(args); err != nil {
		t.Fatal(err)
	}
	if err := e.Read(flags); err != nil {
		t.Fatal(err)
	}
	return e
}

func TestASettingIsGivenEvenIfItEqualsItsDefault(t *testing.T) {
	if got := parsed(t, Versus).TTL; got != Default(3*time.Second) {
		t.Errorf("without the flag: %+v", got)
	}
	if got := parsed(t, Versus, "--ttl=3s").TTL; got != Given(3*time.Second) {
		t.Errorf("with the flag: %+v", got)
	}
}

func TestEachSettingIsDeclared(t *testing.T) {
	var e Experiment
	declared := e.settings()
	for _, field := range reflect.VisibleFields(reflect.TypeOf(e)) {
		if field.Type.Kind() != reflect.Struct || field.Anonymous {
			continue
		}
		given := reflect.ValueOf(&e).Elem().FieldByIndex(field.Index).FieldByName("Given").Addr().Interface()
		if !slices.ContainsFunc(declared, func(d declaration) bool { return d.given == given }) {
			t.Errorf("no command takes %s", field.Name)
		}
	}
}

// A suite plans an entry itself, and then runs its call as a child. Both must see the same experiment.
func TestAnEntryAndItsCallGiveTheSameExperiment(t *testing.T) {
	samples := map[reflect.Kind][]string{
		reflect.String: {"a 'b', c"}, reflect.Bool: {"true"}, reflect.Int: {"7"}, reflect.Int64: {"7"},
		reflect.Slice: {"a,b", `c "d"`}, reflect.Map: {"a=1,2", "b=3"},
	}
	for _, c := range []Command{Explore, Versus, Hammer} {
		for _, key := range c.Keys()[len(keysWithoutFlag[c]):] {
			entry := Entry{key.Name: samples[key.Type.Kind()]}
			if key.Type.Name() == "Duration" {
				entry[key.Name] = []string{"1m30s"}
			}
			e, call, err := entry.Parse(c)
			if err != nil || reflect.DeepEqual(e, For(c)) {
				t.Fatalf("%s: the key %s has no effect: %v", c, key.Name, err)
			}
			if again := parsed(t, c, call[1:]...); !reflect.DeepEqual(e, again) {
				t.Errorf("%q gives %+v, but its entry gives %+v", call, again, e)
			}
		}
	}
}
