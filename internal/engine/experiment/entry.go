package experiment

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/yamlfile"
)

// Key is a key of a command's entry in a suite.
type Key struct {
	Name string
	Help string       // "" if the key means the same as its flag
	Type reflect.Type // of its value in the file
}

// Keys returns the keys of the command's entries.
func (c Command) Keys() (keys []Key) {
	if c == App {
		return appKeys()
	}
	for _, own := range keysWithoutFlag[c] {
		keys = append(keys, Key{own.name, own.help, reflect.TypeFor[string]()})
	}
	for _, d := range (&Experiment{Command: c}).declared() {
		t := reflect.TypeOf(d.value).Elem()
		switch d.value.(type) {
		case *time.Duration, *timeText:
			t = reflect.TypeFor[locks.Duration]()
		case *pairs:
			t = reflect.TypeFor[map[string]any]()
		}
		if d.key != "" {
			keys = append(keys, Key{d.key, d.keyHelp, t})
		}
	}
	return keys
}

// KeyOf returns the key that stands for a flag.
func (c Command) KeyOf(flag string) string {
	for _, d := range (&Experiment{Command: c}).declared() {
		if d.flag == flag && d.key != "" {
			return d.key
		}
	}
	return strings.ReplaceAll(flag, "-", "_")
}

// EntryType returns a struct with a pointer for each key. A YAML decoder can then refuse an unknown key or a value of
// the wrong type, with its line.
func (c Command) EntryType() reflect.Type {
	var fields []reflect.StructField
	for _, k := range c.Keys() {
		tag := reflect.StructTag(fmt.Sprintf("yaml:%q", k.Name))
		fields = append(fields, reflect.StructField{Name: strings.ToUpper(k.Name), Type: reflect.PointerTo(k.Type), Tag: tag})
	}
	return reflect.StructOf(fields)
}

// Entry is a call of a command in a suite. It has the texts of each key that the file gives: one for a plain value,
// and one for each item of a list or a mapping.
type Entry map[string][]string

// EntryOf converts a value of EntryType. An empty text and false count as absent.
func EntryOf(decoded reflect.Value) Entry {
	entry := Entry{}
	for field, pointer := range decoded.Fields() {
		if pointer.IsNil() {
			continue
		}
		switch key := field.Tag.Get("yaml"); value := pointer.Elem().Interface().(type) {
		case []string:
			entry[key] = value
		case map[string]any:
			for _, name := range slices.Sorted(maps.Keys(value)) {
				entry[key] = append(entry[key], pairText(key, name, value[name]))
			}
		default:
			if value != "" && value != false {
				entry[key] = []string{fmt.Sprint(value)}
			}
		}
	}
	return entry
}

// Text returns the plain value of a key, or "".
func (n Entry) Text(key string) string { return strings.Join(n[key], ",") }

// Parse gives the value of each key to its flag. It also returns the call that repeats the entry. Its error is an
// *input.FlagError.
func (n Entry) Parse(c Command) (e Experiment, call []string, err error) {
	e = For(c)
	flags := pflag.NewFlagSet(c.String(), pflag.ContinueOnError)
	e.AddFlags(flags)
	for _, d := range e.declared() {
		if len(n[d.key]) == 0 {
			continue
		}
		for _, text := range asTyped(flags.Lookup(d.flag), n[d.key]) {
			if err := flags.Set(d.flag, text); err != nil {
				return e, nil, input.BadValue(d.flag, "%s: %w", text, cmp.Or(errors.Unwrap(err), err))
			}
		}
	}
	err = e.Read(flags)
	return e, append([]string{c.String()}, Arguments(flags, func(string) bool { return true })...), err
}

// ReadOptions reads the values of --option.
func ReadOptions(texts []string) (map[string]any, error) {
	options := map[string]any{}
	for _, option := range texts {
		var value any
		name, text, _ := strings.Cut(option, "=")
		if err := yamlfile.Parse([]byte(text), "--option", &value, func() error { return nil }); err != nil || value == nil {
			return nil, fmt.Errorf("--option %q: expected NAME=VALUE, such as tries=1", option)
		}
		options[name] = value
	}
	return options, nil
}

// pairText returns NAME=VALUE for an item of the mapping at a key. An option keeps its type through ReadOptions.
func pairText(key, name string, value any) string {
	plain := fmt.Sprintf("%s=%v", name, value)
	if read, err := ReadOptions([]string{plain}); key != optionsKey || err == nil && reflect.DeepEqual(read[name], value) {
		return plain
	}
	quoted, _ := json.Marshal(value) // ReadOptions refuses an empty value
	return name + "=" + string(quoted)
}
